# Written by the role environments of Cluster-OS. /etc/profile has reset the PATH. A login shell that
# inherits a module, a conda environment or a venv gets it back here, after the other scripts.
if test -n "${LOADEDMODULES-}${CONDA_PREFIX-}${VIRTUAL_ENV-}${TMUX-}"; then
  __cluster_os_path=$(sed -zn 's/^PATH=//p' "/proc/$$/environ" 2>/dev/null | tr -d '\0')

  # A new session of tmux has its client's PATH, but the other variables of the server.
  __cluster_os_prefix=$(echo "$__cluster_os_path" | tr : '\n' | sed -n '\,/envs/role\.,d; s,^\(/opt/cluster-os/envs/.*\)/bin$,\1,p' | head -n 1)
  case ${TMUX:+tmux}:${CONDA_PREFIX-} in
    "tmux:$__cluster_os_prefix") ;;
    tmux: | tmux:/opt/cluster-os/envs/*)
      tmux set-environment PATH "$__cluster_os_path"
      test -z "${LMOD_FAMILY_CONDA-}" || module unload "$LMOD_FAMILY_CONDA"
      test -z "$__cluster_os_prefix" ||
        module load "$(echo "${__cluster_os_prefix#*/envs/}" | sed 's,^user\.\(.*\)\.,\1/,')"
      ;;
  esac

  PATH=$(echo "$__cluster_os_path:$PATH" | tr : '\n' | awk '
    $0 == "" || seen[$0]++ || (/^\/opt\/cluster-os\/envs\// && $0 != ENVIRON["CONDA_PREFIX"] "/bin") { next }
    { printf "%s%s", count++ ? ":" : "", $0 }')
  # For a script that reads /etc/profile after it has loaded them.
  for __cluster_os_prefix in ${CONDA_PREFIX:+"$CONDA_PREFIX"} ${VIRTUAL_ENV:+"$VIRTUAL_ENV"}; do
    case :$PATH: in *:"$__cluster_os_prefix"/bin:*) ;; *) PATH=$__cluster_os_prefix/bin:$PATH ;; esac
  done
  unset __cluster_os_path __cluster_os_prefix
fi
