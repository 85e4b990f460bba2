#!/bin/bash
# open.sh ARCHIVE PART: opens and uses one part of what store.sh has packed, with dist/cluster-os.mjs.
source "$(dirname "$0")/common.sh"
CHECKOUT=$(realpath "$HERE/../..")
use_command "$CHECKOUT/node_modules/.bin/node" "$CHECKOUT/dist/cluster-os.mjs"
export NODE_COMPILE_CACHE=$CHECKOUT/.cache/stored
tar -C $TOP -xf "$1"
cd $TOP

holds() { test "$(cat "$1")" = "$2"; }

keys() {
  says second cluster-os operator list
  cluster-os seed list | grep -i 'gone.*revoked'
  cluster-os seed create later -o later.yml "${SIGNED[@]}"
  grep -Ff expected/cluster later.yml
  cluster-os operator add third -o third "${SIGNED[@]}" --new-password-file password
  HOME=$TOP/second cluster-os bundle sign unsigned.bundle "${SIGNED[@]}"
  cluster-os bundle build motd -o again.bundle
}

playbooks() {
  cd $TOP/vault
  says one-välue cluster-os vault view v11.yml --vault-password-file pass
  says two-value cluster-os vault view v12.yml --vault-id lab@pass
  cluster-os exec all -i localhost, -c local -e @inline.yml --vault-password-file pass \
    -m copy -a "content={{inline}} dest=$PWD/out"
  holds out three-value
  cd $TOP/plan
  cluster-os apply site.plan -e word=planned
  holds out/app.conf $'port=80 planned\nmore'
  cd $TOP/journal
  cluster-os resume
  holds ../count once
  holds ../after kept
  cd $TOP/owed
  touch mended
  cluster-os run site.yml -i hosts.ini --retry
  for run in plan journal owed; do holds ../$run.told told; done
}

node() {
  start_agent $TOP/node
  for key in $(cat expected/keys); do says "$key" cluster-os id "${AGENT[@]}"; done
  cluster-os key wireguard "${AGENT[@]}" | sha256sum | cmp - expected/wireguard
  for word in compute a1; do says $word cluster-os member "$(cat expected/node)" --json; done
  wait_until says hello-1 cluster-os config show
  says Zürich cluster-os config show 1
  wait_until says "$(cat expected/node)" cluster-os voters --json
  test ! -e node/state/left
  says "$(cat expected/bundle)" cluster-os bundle list --json "${AGENT[@]}"
  cluster-os config apply signed2.yml
  wait_until says hello-2 cluster-os config show
  cluster-os statement add second/.cluster-os/lab/operator.statement ~/.cluster-os/lab/revocations/*
}

start_new_node() {
  mkdir new
  cp seed.yml node/agent.yml new
  start_agent $TOP/new
  says "$(cat expected/cluster)" cluster-os status --json
}

seed() {
  start_new_node
  cluster-os bundle push motd.bundle "${AGENT[@]}"
  cluster-os config apply signed1.yml
  wait_until says hello-1 cluster-os config show
}

backup() {
  start_new_node
  "$CHECKOUT/node_modules/.bin/node" --input-type=module - >target.json <<END
import { readRecovery } from '$CHECKOUT/tasks/backup/commands/target.ts'
console.log(JSON.stringify(readRecovery('recovery.json', '$(cat expected/cluster)').target))
END
  python3 -B "$HERE/run_backup.py" "$CHECKOUT" recover
  says "$(cat expected/bundle)" cluster-os bundle list --json "${AGENT[@]}"
  cluster-os config apply recovered.yml "${SIGNED[@]}" --no-wait
  wait_until says hello-1 cluster-os config show
}

set -x
"$2"
