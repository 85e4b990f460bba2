// The real hub and its gate as units of one node, for labs without Kubernetes. It can log users in
// and start notebooks in SLURM jobs on that node. The paths are those of hub.yaml.in.
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { copyPacked, PACKED, packedFor } from '../../lab/packed.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const ROLE = '/usr/share/cluster-os/tasks/jupyterhub'
const FILES = `import json, pathlib
from controller import accounts
users = json.load(open("/var/lib/cluster-os-logins/accounts.json"))["users"]
accounts.write_accounts(users, "/home")
hub = {"admins": [], "max_hours": 24, "has_slurm": True, "sizes": [{"name": "Small"}], "limits": {}}
roles = ["shared"] if pathlib.Path("/shared/groups").exists() else []
accounts.SETTINGS.write_text(json.dumps({"roles": roles, "hub": hub}))
pathlib.Path("/secret/settings.json").write_text(json.dumps(hub))`
/** In place of the role's controller, which passes each change of the accounts on to the hub. */
const FOLLOWER = `import time
from cluster_os.logins import current_users
from controller import accounts
while True:
    accounts.write_accounts(current_users(), "/home")
    time.sleep(0.5)`
/** In place of keeper.py. The database is on the node's disk, so it is always saved. */
const KEEPER = `import pathlib, socket
pathlib.Path("/state/keeper.socket").unlink(missing_ok=True)
server = socket.create_server("/state/keeper.socket", family=socket.AF_UNIX)
while True:
    with server.accept()[0] as client:
        client.send(b"saved")`

export const START_KEEPER = `systemd-run --unit hub-keeper --uid hub python3 -c ${quoteWord(KEEPER)}`

/** Gives the hub's address. `flags`: for the hub. */
export async function startBareHub(node: TestNode, flags = ''): Promise<string> {
  const files = await packedFor(['jupyterhub'])
  await copyPacked(
    node,
    files.filter((file) => file.endsWith('/role.jupyter.env')),
  )
  await node.read(`set -e; umask 022
    packed=${PACKED}/role.jupyter.env
    prefix=$(unsquashfs -cat $packed bin/jupyterhub | sed -n '1s,^#!\\(.*\\)/bin/.*,\\1,p')
    mkdir -p $prefix /secret /gate /state /run/cluster-os-environments /etc/slurm/features.d
    test -d $prefix/bin || unsquashfs -quiet -no-progress -force -dest $prefix $packed
    cd ${ROLE}; PYTHONPATH=../lib python3 -Bc ${quoteWord(FILES)}
    ln -s ${ROLE}/hub /config
    ln -s /var/lib/cluster-os-jupyterhub/accounts /etc/accounts
    cp -r notebook /usr/local/lib/cluster-os-notebook
    chmod 755 /usr/local/lib/cluster-os-notebook/start
    roles=/run/cluster-os-environments/roles.json; test -e $roles || echo {} >$roles
    echo jupyter >/etc/slurm/features.d/jupyterhub
    for name in cookie selftest; do $prefix/bin/openssl rand -hex 32 | tr -d '\\n' >/secret/$name; done
    $prefix/bin/openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=hub -keyout - >/secret/tls.pem
    touch /secret/names
    useradd --uid 60900 --home-dir /state hub
    chown hub /state
    unit=/run/systemd/system/hub-gate
    sed 's,^ListenStream=.*,ListenStream=/gate/socket,' templates/*gate.socket.j2 >$unit.socket
    sed 's,{{ jupyterhub_tool }},${ROLE},' templates/*gate.service.j2 >$unit.service
    systemctl start hub-gate.socket
    systemd-run --unit hub-accounts --same-dir -E PYTHONPATH=../lib \\
      python3 -Bc ${quoteWord(FOLLOWER)}
    ${START_KEEPER}
    systemd-run --unit hub --uid hub --working-directory /state -E PATH=$prefix/bin:/usr/bin \\
      -E PYTHONPATH=/config $prefix/bin/jupyterhub -f /config/jupyterhub_config.py \\
      --JupyterHub.hub_connect_url=http://127.0.0.1:8081 ${flags}`)
  await untilThere(node, "curl -fsk --noproxy '*' https://127.0.0.1:8443/hub/health")
  return `https://${node.ipv4}:8443`
}
