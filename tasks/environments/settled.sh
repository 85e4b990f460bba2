# For `ready` and `publish`: waits until the service has acted on the playbook's last word.
state=/var/lib/cluster-os-environments
run=/run/cluster-os-environments
settled() {
  for _ in $(seq 50); do
    test "$(cat $run/seen 2>/dev/null)" != "$(sha256sum <$state/wanted.json | cut -c 1-64)" || return 0
    sleep 0.1
  done
  return 1
}
