from .service import Tools

Tools().run()
