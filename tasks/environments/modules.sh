# Written by the role environments of Cluster-OS. It gives `module` to a shell that is not a login
# shell. Lmod is set up at the first use, so other scripts start no slower.
export BASH_ENV="${BASH_ENV:-/opt/cluster-os/modules.sh}"

test "$(command -v module)" = module || {
  module() {
    unset -f module ml
    __cluster_os_bash_env=${BASH_ENV-}
    . /etc/profile.d/cluster-os-environments.sh
    . /etc/profile.d/lmod.sh
    BASH_ENV=${__cluster_os_bash_env:-${BASH_ENV-}}
    # Without Lmod's function, /usr/local/bin/module would call this one again.
    test "$(command -v module)" = module || { echo 'module: Lmod is not set up' >&2; return 127; }
    module "$@"
  }
  ml() {
    module --version 2>/dev/null
    ml "$@"
  }
}

# The role tools adds `conda activate` and pip's settings.
test ! -r /opt/cluster-os/tools.sh || . /opt/cluster-os/tools.sh
