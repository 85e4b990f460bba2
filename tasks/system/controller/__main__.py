"""The controller of the role system."""

import os

from service import System

os.environ["PATH"] = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
System().run()
