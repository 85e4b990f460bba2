# Written by the role environments of Cluster-OS. It gives `module` to a shell that is not a login
# shell. Lmod is set up at the first use, so other scripts start no slower.
export BASH_ENV="${BASH_ENV:-/opt/cluster-os/modules.sh}"

# A job's script must not go on with another Python. It ends, unless it tests the status itself.
__cluster_os_end_job() {
  case ${SLURM_JOB_ID:+job}:$- in :* | *i*) return ;; esac
  # -e has no effect inside a command whose status is tested.
  (set -e; false; true)
  # shellcheck disable=SC2181
  test $? = 0 || { echo 'The script ends here, as it did not get its environment.' >&2; exit 1; }
}

__cluster_os_watch_loads() {
  test -n "${SLURM_JOB_ID-}" || return 0
  module() {
    __cluster_os_before=${CONDA_PREFIX-}
    if eval "$("$LMOD_CMD" shell "$@")"; then
      case ${SLURM_STEP_ID-}:${CONDA_PREFIX-} in
        *:"$__cluster_os_before") ;;
        :/opt/cluster-os/envs/*) test ! -x /etc/slurm/record-environment || /etc/slurm/record-environment ;;
      esac
    else
      case " $* " in *' load '* | *' add '* | *' swap '* | *' switch '*) __cluster_os_end_job ;; esac
      return 1
    fi
  }
}

test -z "${LMOD_CMD-}" || __cluster_os_watch_loads
test "$(command -v module)" = module || {
  module() {
    unset -f module ml
    __cluster_os_bash_env=${BASH_ENV-}
    . /etc/profile.d/cluster-os-environments.sh
    . /etc/profile.d/lmod.sh
    BASH_ENV=${__cluster_os_bash_env:-${BASH_ENV-}}
    # Without Lmod's function, /usr/local/bin/module would call this one again.
    test "$(command -v module)" = module || { echo 'module: Lmod is not set up' >&2; return 127; }
    __cluster_os_watch_loads
    module "$@"
  }
  ml() {
    module --version 2>/dev/null
    ml "$@"
  }
}

# The role tools adds `conda activate` and pip's settings.
test ! -r /opt/cluster-os/tools.sh || . /opt/cluster-os/tools.sh
