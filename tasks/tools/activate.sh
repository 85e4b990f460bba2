# Written by the role tools of Cluster-OS, for `source activate NAME`.
# shellcheck disable=SC1091
if test -z "${1-}" && test -f ./activate && test -f ../pyvenv.cfg; then
  # bash looks on the PATH first, also in the folder bin of a virtual environment.
  . ./activate
else
  . /opt/cluster-os/tools.sh
  conda activate "$@"
fi
