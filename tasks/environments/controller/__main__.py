"""cluster-os-env serve | answer | remove | build JOB CACHE | build-file RECIPE OUTPUT CACHE
| copy-folder JOB | pack-folder NAME FOLDER OUTPUT"""

import sys
from pathlib import Path

from cluster_os.system import Failure


def main(words: list[str]) -> int:
    # Each part is imported when it is needed: the service stays small, and has no py-rattler.
    match words:
        case [] | ["serve"]:
            from .service import Service

            Service().serve()
        case ["answer"]:
            from .handler import answer

            answer()
        case ["backup", verb, folder]:
            from .backup import hook

            return hook(verb, Path(folder))
        case ["remove"]:
            from .service import remove_all

            remove_all()
        case ["build", job, cache]:
            from .build import build_job

            return build_job(Path(job), Path(cache))
        case ["build-file", recipe, output, cache]:
            from .packed import build_file

            build_file(Path(recipe), Path(output), Path(cache))
        case ["copy-folder", job]:
            from .data_folder import copy_job

            return copy_job(Path(job))
        case ["pack-folder", name, folder, output]:
            from .data_folder import pack_file

            pack_file(name, Path(folder), Path(output))
        case _:
            print(__doc__, file=sys.stderr)
            return 2
    return 0


try:
    sys.exit(main(sys.argv[1:]))
except Failure as error:
    sys.exit(str(error))
except KeyboardInterrupt:
    sys.exit(130)
