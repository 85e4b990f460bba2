// A container on a lab's network that is no member, and that routes through one of the nodes.
import { $ } from '../../tooling/command.ts'
import type { TestNode } from './nodes.ts'

export type Target = readonly [protocol: string, host: string, port: number]

/** Marks its datagrams. */
const SOURCE_PORT = 999

const PROBE = `import json, socket, subprocess, sys
from concurrent.futures import ThreadPoolExecutor
targets, gateway4, gateway6 = json.loads(sys.argv[1])
for host in {each[1] for each in targets} - {gateway4, gateway6}:
    if not host.startswith("fe80"):
        via = gateway6 if ":" in host else gateway4
        subprocess.run(["ip", "route", "replace", host, "via", via], check=True)
def answers(target):
    protocol, host, port = target
    kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
    family, *_, address = socket.getaddrinfo(host + "%eth0" * host.startswith("fe80"), port)[0]
    with socket.socket(family, kind) as client:
        client.settimeout(5)
        if protocol == "tcp":
            return client.connect_ex(address) == 0
        client.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        client.bind(("", ${SOURCE_PORT}))
        client.connect(address)
        try:
            client.send(b"?")
            return bool(client.recv(1))
        except OSError:
            return False
print(json.dumps(list(ThreadPoolExecutor(400).map(answers, targets))))`

/** The targets that accept a connection or answer a datagram, tried all at once. */
export async function answering(via: TestNode, targets: readonly Target[]): Promise<Target[]> {
  const format = '{{.Config.Image}} {{.HostConfig.NetworkMode}}'
  const { stdout: about } = await $`docker inspect --format ${format} ${via.container}`
  const [image, network] = about.trim().split(' ')
  const input = JSON.stringify([targets, via.ipv4, via.ipv6])
  const sysctls = ['all.disable_ipv6=0', 'default.accept_dad=0']
  const flags = ['--cap-add=NET_ADMIN', ...sysctls.map((each) => `--sysctl=net.ipv6.conf.${each}`)]
  const { stdout } =
    await $`docker run --rm ${flags} --network ${network} --entrypoint python3 ${image} -c ${PROBE} ${input}`
  const results = JSON.parse(stdout) as boolean[]
  return targets.filter((_, at) => results[at])
}

/** As `answering`. Few UDP services answer nonsense, so a datagram counts once it passes the firewall. */
export async function reachable(via: TestNode, targets: readonly Target[]): Promise<Target[]> {
  const datagrams = targets.filter(([protocol]) => protocol === 'udp')
  const counters = datagrams.map(
    ([, host, port], at) =>
      `udp sport ${SOURCE_PORT} ct original ${host.includes(':') ? 'ip6' : 'ip'} daddr ${host} ` +
      `ct original proto-dst ${port} counter comment "${at}";`,
  )
  const hooks = ['input', 'forward'].map(
    (hook) => `chain ${hook} { type filter hook ${hook} priority 1000; jump passed; };`,
  )
  await via.read(
    `nft 'table inet outsider { chain passed { ${counters.join(' ')} }; ${hooks.join(' ')} }'`,
  )
  try {
    const answered = await answering(via, targets)
    const counted = await via.read('nft list table inet outsider')
    const passed = [...counted.matchAll(/packets [1-9].* comment "(\d+)"/g)].map(([, at]) => at)
    return [...new Set([...answered, ...datagrams.filter((_, at) => passed.includes(String(at)))])]
  } finally {
    await via.read('nft delete table inet outsider')
  }
}

/** Each socket that listens on the node or in one of its pods, at each address that it has. */
export async function listeners(node: TestNode): Promise<Target[]> {
  const list = 'ip -brief address | grep -v "^lo \\|^veth"; ss -Htuln; echo ---'
  const output = await node.read(
    `${list}; for pod in $(ls /run/netns); do nsenter --net=/run/netns/$pod sh -c '${list}'; done; :`,
  )
  return output.split('---').flatMap((part) => {
    const addresses = part.match(/[\da-f.:]+(?=\/\d)/g) ?? []
    const sockets = part.matchAll(
      /^(tcp|udp) +\S+ +\d+ +\d+ +\[?([\da-f.:*]+)\]?(?:%\S+)?:(\d+) /gm,
    )
    return [...sockets].flatMap(([, protocol = '', host = '', port]) => {
      const matches = (each: string): boolean =>
        ['*', each, `::ffff:${each}`, each.includes(':') ? '::' : '0.0.0.0'].includes(host)
      return addresses.filter(matches).map((each): Target => [protocol, each, Number(port)])
    })
  })
}
