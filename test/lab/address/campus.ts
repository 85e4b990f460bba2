// A machine on the lab's network that is no member. It is a student's laptop, with Avahi, and the
// site's servers: BIND, which answers only for its own zone, and the ACME server Pebble.
import { randomBytes } from 'node:crypto'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { LABEL_PROJECT, LABEL_RUN, PROJECT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import type { Ran } from '../nodes.ts'
import { untilThere } from '../wait.ts'

export const HUB_NAME = 'hub.campus.test'
export const ACCOUNT_KEY = randomBytes(32).toString('base64url')
export const DNS_KEY = randomBytes(64).toString('base64')

const INSTALL = `printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
apt-get -qq update
export DEBIAN_FRONTEND=noninteractive
apt-get -qqy --no-install-recommends install avahi-daemon libnss-mdns bind9 pebble
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
printf '[server]\\nenable-dbus=no\\n[wide-area]\\nenable-wide-area=no\\n' >/etc/avahi/avahi-daemon.conf
avahi-daemon -D --no-rlimits --no-chroot --no-drop-root
mkdir /srv/dns; ssh-keygen -qt ed25519 -N '' -f /root/key`

const NAMED = `options { directory "/srv/dns"; recursion no; dnssec-validation no; notify no; };
controls { };
key "acme" { algorithm hmac-sha512; secret "${DNS_KEY}"; };
zone "campus.test" { type primary; file "zone";
  update-policy { grant acme name _acme-challenge.${HUB_NAME}. txt; }; };`

/** Follows an invitation, and logs in. Without a password, it only opens the link. */
const STUDENT = `import http.cookiejar, ssl, sys, urllib.parse, urllib.request as web
page, token = sys.argv[1].split("#")
def browser():
    jar = http.cookiejar.CookieJar()
    tls = web.HTTPSHandler(context=ssl.create_default_context(cafile="/root/cluster.crt"))
    opener = web.build_opener(web.ProxyHandler({}), tls, web.HTTPCookieProcessor(jar))
    def post(url, **form):
        opener.open(url, timeout=8).read()
        form["_xsrf"] = next(cookie.value for cookie in jar if cookie.name == "_xsrf")
        return opener.open(url, urllib.parse.urlencode(form).encode(), timeout=8)
    return post
if not sys.argv[2:]:
    sys.exit(b"New password" not in browser()(page, token=token).read())
user, password = sys.argv[2:]
try:
    browser()(page, token=token, password=password, again=password)
except web.HTTPError as error:
    print("an earlier try may have used the link:", error, file=sys.stderr)
login = page.replace("invite", "login?next=/hub/home")
assert browser()(login, username=user, password=password).url.endswith("/hub/home")`

export class Campus {
  readonly name = 'campus'
  readonly ipv4: string
  readonly #container: string

  private constructor(lab: ServicesLab) {
    this.ipv4 = lab.node.ipv4.replace(/\d+$/, '250')
    this.#container = `${lab.cluster.started.lab.name}-campus`
  }

  static async start(lab: ServicesLab): Promise<Campus> {
    const campus = new Campus(lab)
    const format = '{{.Config.Image}} {{.HostConfig.NetworkMode}}'
    const { stdout } = await $`docker inspect --format ${format} ${lab.node.container}`
    const [image, network] = stdout.trim().split(' ')
    const labels = [`${LABEL_PROJECT}=${PROJECT}`, `${LABEL_RUN}=${lab.cluster.started.lab.run}`]
    const flags = [...labels.map((each) => `--label=${each}`), `--ip=${campus.ipv4}`, '--init']
    await campus.remove()
    await $`docker run -d ${flags} --name ${campus.#container} --network ${network} --entrypoint sleep ${image} infinity`
    await campus.read(INSTALL)
    await campus.pointNameAt([])
    return campus
  }

  async remove(): Promise<void> {
    await $({ nothrow: true })`docker rm -f ${this.#container}`
  }

  async sh(script: string): Promise<Ran> {
    const ran = await $({ nothrow: true })`docker exec -w /root ${this.#container} sh -c ${script}`
    return { exitCode: ran.exitCode ?? 1, stdout: ran.stdout, stderr: ran.stderr }
  }

  async read(script: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.sh(`set -e\n${script}`)
    if (exitCode !== 0) throw new Error(`campus: ${script}\n${stdout}\n${stderr}`)
    return stdout.trim()
  }

  /** Stops the program that `#start` has started under that name, and starts it again. */
  #start(name: string, command: string): Promise<string> {
    return this.read(`if [ -s ${name}.pid ]; then
        pid=$(cat ${name}.pid); kill $pid || :; while [ -d /proc/$pid ]; do sleep 0.1; done
      fi
      ${command} >${name}.log 2>&1 & echo $! >${name}.pid`)
  }

  /** What the IT desk does with the lines of `cluster-os address`. */
  async pointNameAt(addresses: readonly string[]): Promise<void> {
    const zone = ['$TTL 5', '@ SOA ns root 1 60 60 60 5', '@ NS ns', `ns A ${this.ipv4}`]
    const text = [...zone, ...addresses.map((each) => `hub A ${each}`)].join('\n')
    await this.read(`echo ${quoteWord(NAMED)} >/srv/dns/named.conf; echo ${quoteWord(text)} >zone`)
    await this.#start(
      'named',
      'rm -f /srv/dns/zone*; cp zone /srv/dns; named -g -c /srv/dns/named.conf',
    )
    await untilThere(this, 'getent ahostsv4 ns.campus.test')
  }

  /** It forgets its accounts, and gets a new root. Gives the URL of its directory. */
  async startAcme(validS: number): Promise<string> {
    const pebble = {
      listenAddress: `${this.ipv4}:14000`,
      managementListenAddress: '127.0.0.1:15000',
      certificate: 'acme.crt',
      privateKey: 'acme.key',
      httpPort: 80,
      tlsPort: 443,
      certificateValidityPeriod: validS,
      externalAccountBindingRequired: true,
      externalAccountMACKeys: { room: ACCOUNT_KEY },
    }
    await this.read(`echo ${quoteWord(JSON.stringify({ pebble }))} >pebble.json
      openssl req -x509 -newkey rsa:2048 -nodes -keyout acme.key -out acme.crt -subj /CN=acme \\
        -addext subjectAltName=IP:${this.ipv4} 2>&1`)
    const options = 'PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=0'
    await this.#start('pebble', `${options} pebble -config pebble.json -dnsserver 127.0.0.1:53`)
    await untilThere(this, 'curl -fsk https://127.0.0.1:15000/roots/0 -o acme-root.crt')
    return `https://${pebble.listenAddress}/dir`
  }

  /** With the authority that the login page at `url` offers. */
  async trust(url: string): Promise<void> {
    await untilThere(this, `curl -fskm 5 ${url}/hub/cluster.crt -o cluster.crt`)
  }

  follow(...words: readonly string[]): Promise<void> {
    return untilThere(this, `python3 -c ${[STUDENT, ...words].map(quoteWord).join(' ')}`)
  }
}
