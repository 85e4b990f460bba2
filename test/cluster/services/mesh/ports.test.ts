// The settings and role keys of the firewall, and what doctor makes of them.
import assert from 'node:assert/strict'
import { lanPorts } from '../../../../agent/src/cli/node/doctor-ports.ts'
import { parseRoleFile } from '../../../../agent/src/cluster/bundles/manifest.ts'
import { portPolicy } from '../../../../agent/src/cluster/services/mesh/ports.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/ports')

const roleWith = (keys: string) => ({
  ...parseRoleFile(`name: web\nversion: 1.0.0\n${keys}`, 'role.yml'),
  role: 'web',
})

test('a role names ports and ranges, and anything else is refused', () => {
  const role = roleWith('lan_ports: [80, 5000-5010/udp]\nmesh_ports: [5432/tcp]')
  const { lan, mesh } = portPolicy({}, [role], [])
  assert.deepEqual(lan, [
    { protocol: 'tcp', first: 80, last: 80, by: 'web' },
    { protocol: 'udp', first: 5000, last: 5010, by: 'web' },
  ])
  assert.deepEqual(mesh, [{ protocol: 'tcp', first: 5432, last: 5432 }])
  for (const text of ['0', '65536', '9-8', '80/sctp', 'http'])
    assert.throws(() => roleWith(`lan_ports: [${text}]`), /takes ports such as/)
})

test('wrong settings are reported, and open nothing', () => {
  const vars = { user_ports: 'member', lan_ports: [{}, '80\n'], inside_interfaces: ['*', 'a"b'] }
  const { mistakes, ...policy } = portPolicy(vars, [], [])
  assert.equal(mistakes.length, 3)
  assert.deepEqual({ ...policy, mistakes: [] }, portPolicy({ user_ports: 'members' }, [], []))
})

test('only a uid outside the usual range changes the firewall', () => {
  const { uids } = portPolicy({ user_ports: 'members' }, [], [{ uid: 23_456 }, { uid: 1500 }])
  assert.equal(uids.join(' '), '20000,59999 1500,1500')
})

test('doctor leaves out what the LAN cannot reach, and warns of the undeclared rest', () => {
  const sockets = `udp UNCONN 0 0 192.168.1.5%eth0:68 0.0.0.0:* ino:1 sk:1
udp UNCONN 0 0 127.0.0.53%lo:53 0.0.0.0:* ino:1 sk:1
tcp LISTEN 0 128 [::]:22 [::]:* users:(("sshd",pid=2,fd=7)) ino:1 sk:1
tcp LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=2,fd=6)) ino:1 sk:1
tcp LISTEN 0 128 10.221.0.1:646 0.0.0.0:* users:(("python3",pid=3,fd=6)) ino:1 sk:1
tcp LISTEN 0 128 *:5432 *:* users:(("postgres",pid=4,fd=3)) uid:105 ino:1 sk:1
tcp LISTEN 0 128 *:8786 *:* users:(("dask",pid=5,fd=3)) uid:23456 ino:1 sk:1
tcp LISTEN 0 128 192.168.1.5:3000 *:* users:(("grafana",pid=6,fd=3)) uid:472 ino:1 sk:1`
  const addresses = 'cos0 UNKNOWN 10.221.0.1/32\neth0@if4 UP 192.168.1.5/24'
  const role = roleWith('lan_ports: [80]\nmesh_ports: [5432]')
  const policy = portPolicy({ user_ports: 'members' }, [role], [])
  const { offered, found } = lanPorts(policy, sockets, addresses)
  assert.deepEqual(offered, ['22/tcp (SSH)', '80/tcp (web)', '3000/tcp (grafana, uid 472)'])
  assert.match(found.map(({ what }) => what).join(), /LAN: 3000\/tcp \(grafana, uid 472\)$/)
})

test("users' ports are closed unless the setting opens them", () => {
  assert.equal(portPolicy({}, [], []).uids.join(' '), '20000,59999')
  assert.deepEqual(portPolicy({ user_ports: 'lan' }, [], []).uids, [])
})

test.run()
