# shellcheck shell=sh
# Sourced by a service's launcher: runs its controller/ with the system's Python and none of the user's
# settings. -B: compiled files there would change the digest of the package's roles.
python=/usr/bin/python3
test -x $python || python=python3
test -e "${0%/*}/controller/__init__.py" || exec $python -I -B "${0%/*}/controller" "$@"
exec $python -I -B -c 'import os, runpy, sys; here = os.path.realpath(sys.argv.pop(1)); sys.path[:0] = here, here + "/../lib"; runpy.run_module("controller")' "${0%/*}" "$@"
