#!/bin/bash
# store.sh CHECKOUT ARCHIVE: packs what the release in CHECKOUT stores, as its own code writes it.
source "$(dirname "$0")/common.sh"
CHECKOUT=$(realpath "$1")
ARCHIVE=$(realpath "$2")
use_command "$CHECKOUT/agent/cluster-os.mjs"
cd $TOP
mkdir -p operator second/.cluster-os motd plan journal owed vault node expected
echo 'stored pass wörd' >password
NEW=(--new-password-file password)

# Keys, statements and seeds. They last for a hundred years.
cluster-os cluster init --name lab --expires 36500d "${SIGNED[@]}"
cluster-os cluster rotate-root "${SIGNED[@]}" "${NEW[@]}"
cluster-os operator add second -o second/.cluster-os/lab --expires 36500d "${SIGNED[@]}" "${NEW[@]}"
cluster-os seed create long -o seed.yml --expires 36499d --roles compute --expect 1 "${SIGNED[@]}"
cluster-os seed create gone -o gone.yml "${SIGNED[@]}"
cluster-os seed revoke gone "${SIGNED[@]}"
sed -n 's/^cluster: *//p' seed.yml | tr -d "'\"" >expected/cluster

# A bundle, and two signed configurations.
printf '%s\n' 'name: motd' 'version: 1.0.0' 'playbook: site.yml' 'scope: node' 'stateful: false' \
  'secret: false' >motd/role.yml
echo '- {hosts: all, gather_facts: false, tasks: [{debug: {var: greeting}}]}' >motd/site.yml
cluster-os bundle build motd -o unsigned.bundle
cp unsigned.bundle motd.bundle
cluster-os bundle sign motd.bundle "${SIGNED[@]}"
sha256sum <motd.bundle | cut -c1-64 >expected/bundle
for n in 1 2; do
  cat >cluster$n.yml <<END
roles:
  mesh: {state: off}
  motd: {bundle: "$(cat expected/bundle)", floor: 1.0.0, state: on, vars: {greeting: hello-$n}}
vars: {site: Zürich}
END
  [ ! -d "$CHECKOUT/tasks/users" ] || echo 'users: {ada: {uid: 20001, groups: [maths]}}' >>cluster$n.yml
  cluster-os config apply cluster$n.yml --replaces $((n - 1)) "${SIGNED[@]}"
  cp ~/.cluster-os/lab/config/$n.yml signed$n.yml
done

# Vaults of the formats 1.1 and 1.2, and a single value.
cd $TOP/vault
echo vault-password >pass
echo 'secret: one-välue' >v11.yml
echo 'other: two-value' >v12.yml
cluster-os vault encrypt v11.yml --vault-password-file pass
cluster-os vault encrypt v12.yml --vault-id lab@pass
printf three-value | cluster-os vault encrypt-string -n inline --vault-password-file pass >inline.yml

# write_play: site.yml, with the tasks on standard input and a handler that writes ../FOLDER.told.
write_play() {
  echo 'localhost ansible_connection=local port=80' >hosts.ini
  cat >site.yml <<END
- hosts: all
  gather_facts: false
  handlers:
    - {name: told, copy: {content: told, dest: $PWD.told, mode: "0644"}}
  tasks:
$(cat)
END
}

# A plan.
cd $TOP/plan
echo 'port={{ port }} {{ word }}' >app.j2
write_play <<END
    - {file: {path: $PWD/out, state: directory, mode: "0755"}}
    - {template: {src: app.j2, dest: $PWD/out/app.conf, mode: "0644"}, notify: told}
    - {lineinfile: {path: $PWD/out/app.conf, line: more}}
END
cluster-os plan site.yml -i hosts.ini -e word=planned -o site.plan

# A failed run, with a pending handler and the hosts for --retry.
cd $TOP/owed
write_play <<END
    - {copy: {content: x, dest: $PWD/x, mode: "0644"}, notify: told}
    - {command: test -e $PWD/mended, changed_when: false}
END
cluster-os run site.yml -i hosts.ini || test $? = 2

# A run that is killed in its second task.
cd $TOP/journal
write_play <<END
    - {shell: echo once >>$TOP/count; echo kept, register: first, notify: told}
    - {shell: touch $TOP/waiting; while test -e $TOP/waiting -a ! -e $TOP/go; do sleep 0.1; done}
    - {copy: {content: "{{ first.stdout }}", dest: $TOP/after, mode: "0644"}}
END
setsid cluster-os run site.yml -i hosts.ini &
until [ -e ../waiting ]; do sleep 0.1; done
kill -KILL -- -$!
touch ../go

# A node's identity, settings, state and blobs.
cd $TOP
cp seed.yml node
printf '%s\n' 'port: 4665' 'address: 127.0.0.1' 'advertise: ["127.0.0.1:4665"]' 'roles: [compute]' \
  'labels: {rack: a1}' 'mesh: no' 'gate_port: 4665' 'blobs_mib: 64' >node/agent.yml
start_agent $TOP/node
cluster-os bundle push motd.bundle "${AGENT[@]}"
cluster-os config apply signed1.yml
wait_until says hello-1 cluster-os config show
cluster-os id "${AGENT[@]}" | grep -oE '[A-Za-z0-9+/:=]{32,}' >expected/keys
cluster-os key wireguard "${AGENT[@]}" | sha256sum >expected/wireguard
grep ^ed25519: expected/keys | grep -vxFf expected/cluster | sed -n 1p >expected/node
wait_until says "$(cat expected/node)" cluster-os voters --json

# A backup, and its recovery file.
if [ -d "$CHECKOUT/tasks/backup" ]; then
  "$CHECKOUT/node_modules/.bin/node" --input-type=module - >recovery.json <<END
import { recoveryText } from '$CHECKOUT/tasks/backup/commands/target.ts'
const target = { address: 'node1:$TOP/target', secrets: { password: 'secret' } }
process.stdout.write(recoveryText({ cluster: '$(cat expected/cluster)', target }))
END
  # faketime breaks the sleep of Python.
  env -u LD_PRELOAD python3 -B "$HERE/run_backup.py" "$CHECKOUT" save
fi
stop_agent
tar --sort=name --numeric-owner -cf - . | gzip -9n >"$ARCHIVE"
