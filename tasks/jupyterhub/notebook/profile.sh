# Written by the role jupyterhub of Cluster-OS.
test -z "${CLUSTER_OS_POD-}" || PATH=/usr/local/lib/cluster-os-notebook/pod:$PATH
test -z "${CLUSTER_OS_PYTHON-}" || PATH=/usr/local/lib/cluster-os-notebook/bin:$PATH
