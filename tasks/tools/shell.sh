# Written by the role tools of Cluster-OS. Login shells read it, and through modules.sh every bash
# of a job or of `ssh NODE COMMAND`. It must be quick, silent, and safe under `set -eu`.

# Lmod's own file would give `module` to a script, but not `conda`.
case ${BASH_ENV-} in
  '' | /usr/share/lmod/*)
    test ! -r /opt/cluster-os/modules.sh || export BASH_ENV=/opt/cluster-os/modules.sh
    ;;
esac

# An ordinary user cannot write the system's Python, so pip installs into ~/.local.
test -w /usr/lib || export PIP_BREAK_SYSTEM_PACKAGES="${PIP_BREAK_SYSTEM_PACKAGES-1}"

if test -n "${USER-}" && test -O "/var/cache/cluster-os-users/$USER"; then
  export PIP_CACHE_DIR="${PIP_CACHE_DIR-/var/cache/cluster-os-users/$USER/pip}"
  if test -z "${XDG_CACHE_HOME-}"; then
    export RATTLER_CACHE_DIR="${RATTLER_CACHE_DIR-/var/cache/cluster-os-users/$USER/pixi}"
    # These variables would override a user's own uv.toml. uv cannot link from another disk.
    if test -z "${UV_CACHE_DIR-}" && test ! -e "${XDG_CONFIG_HOME:-${HOME-}/.config}/uv/uv.toml"; then
      export UV_CACHE_DIR="/var/cache/cluster-os-users/$USER/uv" UV_LINK_MODE="${UV_LINK_MODE-copy}"
    fi
  fi
fi

# Python then writes bytecode only for the modules that are imported.
case ${HOME-} in
  /shared/*) export PIP_COMPILE="${PIP_COMPILE-0}" ;;
esac

# Homes are shared, so conda solves for the oldest CPU of the cluster. A value of the user's own stays.
if test "${CONDA_OVERRIDE_ARCHSPEC-}" = "${CLUSTER_OS_ARCHSPEC-}" && test -r /run/cluster-os-environments/archspec; then
  if read -r CLUSTER_OS_ARCHSPEC </run/cluster-os-environments/archspec && test -n "$CLUSTER_OS_ARCHSPEC"; then
    export CLUSTER_OS_ARCHSPEC CONDA_OVERRIDE_ARCHSPEC="$CLUSTER_OS_ARCHSPEC"
  else
    unset CLUSTER_OS_ARCHSPEC CONDA_OVERRIDE_ARCHSPEC
  fi
fi

# modules.sh has that function.
__cluster_os_not_activated() {
  if command -v __cluster_os_end_job >/dev/null; then __cluster_os_end_job; fi
}

# Activation changes the calling shell, so it needs a function. Both prefer the user's own
# installation: the one that has set CONDA_EXE or MAMBA_EXE, or that is first on the PATH.
test "$(command -v conda)" = conda || conda() {
  # The cluster's environments are modules. One in the user's home that has the same name comes first.
  if test "${1-}" = activate && test ! -d "${HOME-}/.conda/envs/${2-}" &&
    test ! -d "$(dirname "${CONDA_EXE:-/}")/../envs/${2-}"; then
    for __cluster_os_name in "${USER-}/${2:-.none}" "${2:-.none}"; do
      test -e "/opt/cluster-os/modules/$__cluster_os_name/.modulerc.lua" || continue
      module load "$__cluster_os_name"
      return
    done
  elif test "${1-}" = deactivate && test "${CONDA_SHLVL:-0}" = 0 && test -n "${LMOD_FAMILY_CONDA-}"; then
    module unload "$LMOD_FAMILY_CONDA"
    return
  fi
  case ${1-} in
    activate | deactivate | reactivate)
      __cluster_os_code=$(PS1=${PS1-} command "${CONDA_EXE:-conda}" shell.posix "$@") ||
        { __cluster_os_not_activated; return 1; }
      eval "$__cluster_os_code"
      hash -r
      ;;
    install | update | upgrade | remove | uninstall)
      command "${CONDA_EXE:-conda}" "$@" || return
      test "${CONDA_SHLVL:-0}" = 0 || conda reactivate
      ;;
    *) command "${CONDA_EXE:-conda}" "$@" ;;
  esac
}

test "$(command -v micromamba)" = micromamba || micromamba() {
  case ${1-} in
    activate | deactivate | reactivate)
      __cluster_os_code=$(PS1=${PS1-} command "${MAMBA_EXE:-micromamba}" shell "$@" --shell bash) ||
        { __cluster_os_not_activated; return 1; }
      eval "$__cluster_os_code"
      hash -r
      ;;
    *) command "${MAMBA_EXE:-micromamba}" "$@" ;;
  esac
}

test "$(command -v mamba)" = mamba || mamba() {
  case ${1-} in
    activate | deactivate) conda "$@" ;;
    *) command mamba "$@" ;;
  esac
}
