# Written by the role users of Cluster-OS. Dask and Ray run the code of any client by default, so each
# account gets its own key for them, at its first login.
export RAY_AUTH_MODE="${RAY_AUTH_MODE-token}"
# With its statistics off, `ray start` still reports that they are. It ignores an invalid address.
export RAY_USAGE_STATS_ENABLED="${RAY_USAGE_STATS_ENABLED-0}"
export RAY_USAGE_STATS_REPORT_URL="${RAY_USAGE_STATS_REPORT_URL-off}"
if test -O "${HOME-}" && test -z "${CLUSTER_OS_TOOL_KEYS-}"; then
  __cluster_os_line=
  { read -r __cluster_os_line <"$HOME/.config/dask/00-cluster-os.yaml"; } 2>/dev/null || :
  if test "$__cluster_os_line" != "# $HOME" -o ! -s "$HOME/.config/dask/cluster-os.pem" -o ! -s "$HOME/.ray/auth_token"; then
    # Without a key, as on a full disk, Dask then refuses to start.
    /usr/local/lib/cluster-os-tool-keys 2>/dev/null || export DASK_DISTRIBUTED__COMM__REQUIRE_ENCRYPTION=True
  fi
  unset __cluster_os_line
  CLUSTER_OS_TOOL_KEYS=checked
fi
