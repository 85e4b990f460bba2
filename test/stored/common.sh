# Shared by store.sh and open.sh. Both run in mount and network namespaces of their own, so an agent
# reaches no network and no systemd, and plans and journals always find their absolute paths.
set -euo pipefail
HERE=$(cd "$(dirname "$0")" && pwd -P)
if [ "${STORED_IS_ISOLATED:-}" != yes ]; then
  flags=-mn
  [ "$(id -u)" = 0 ] || flags=-rmn
  STORED_IS_ISOLATED=yes exec unshare $flags bash "$0" "$@"
fi
ip link set lo up
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var/lib
for name in $(compgen -e | grep -E '^(ANSIBLE_|CLUSTER_OS_|XDG_)'); do unset "$name"; done

TOP=/run/stored
export HOME=$TOP/operator CLUSTER_OS_SOCKET=/run/cluster-os/agent.sock NODE_COMPILE_CACHE=/run/compiled
export NO_COLOR=1 PATH=/run/bin:$PATH
SIGNED=(--password-file "$TOP/password")
AGENT=(--settings /run/agent.yml)
umask 077
mkdir /run/bin $TOP
exec </dev/null
agent_pid=
trap stop_agent EXIT

# use_command WORDS: what `cluster-os` runs from now on.
use_command() {
  printf '#!/bin/bash\nexec %s "$@"\n' "${*@Q}" >/run/bin/cluster-os
  chmod +x /run/bin/cluster-os
}

# start_agent FOLDER: of a node whose agent.yml names no paths.
start_agent() {
  cp "$1/agent.yml" /run/agent.yml
  printf '%s: %s\n' identity "$1/identity" state "$1/state" seed "$1/seed.yml" blobs "$1/blobs" \
    socket "$CLUSTER_OS_SOCKET" gate /run/cluster-os-gate >>/run/agent.yml
  # The backup's commands name no settings.
  ln -s "$1" /var/lib/cluster-os
  mkdir -p /run/cluster-os /run/cluster-os-gate
  cluster-os agent "${AGENT[@]}" >&2 &
  agent_pid=$!
  wait_until says '"serve"' cluster-os status --json
}

stop_agent() {
  [ -n "$agent_pid" ] || return 0
  kill "$agent_pid" || true
  wait "$agent_pid" || true
  agent_pid=
}

# wait_until COMMAND: fails only if the agent ends.
wait_until() {
  until "$@"; do
    kill -0 "$agent_pid"
    sleep 0.3
  done
}

# says TEXT COMMAND: the command succeeds, and prints the text.
says() {
  local printed
  printed=$("${@:2}") && grep -qF -- "$1" <<<"$printed"
}
