# Written by the role tools of Cluster-OS, for `source deactivate`.
# shellcheck disable=SC1091
. /opt/cluster-os/tools.sh
conda deactivate
