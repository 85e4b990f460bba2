// Random cases of user, group, authorized_key and known_hosts. Starting accounts are appended to
// the system's files, which is much faster than useradd.
import { createHmac } from 'node:crypto'
import * as fc from 'fast-check'
import { argsOf, fileWith, type Generator, merged, oneOf, type Scope, textOf } from './case.ts'

const HASHES = ['a', 'b'].map((letter) => `$6$salt$${letter.repeat(86)}`)
const PASSWORDS = [...HASHES, ...HASHES, `!${HASHES[0]}`, '!', '*', '']

const addGroup = (name: string, gid: number, member = ''): string =>
  `echo ${name}:x:${gid}:${member} >>/etc/group; echo '${name}:!::${member}' >>/etc/gshadow`

function addUser({ name, id }: Scope, password = '!', aging = '0:99999:7::'): string[] {
  return [
    `echo ${name}:x:${id}:${id}::/home/${name}:/bin/sh >>/etc/passwd`,
    `echo '${name}:${password}:20000:${aging}:' >>/etc/shadow`,
  ]
}

const addHome = ({ name, id }: Scope): string => `install -d -o ${id} -g ${id} /home/${name}`

function accountStart(scope: Scope): fc.Arbitrary<string[]> {
  const { name, id } = scope
  const key = `/home/${name}/.ssh/id_ed25519`
  const withKeys = (command: string) => [addHome(scope), `mkdir /home/${name}/.ssh`, command]
  const homes = oneOf(
    [],
    [addHome(scope)],
    [addHome(scope)],
    withKeys(`ssh-keygen -q -t ed25519 -N '' -f ${key}`),
    withKeys(`echo other >other; ln -s "$PWD/other" ${key}.pub`),
  )
  const mostly = oneOf(true, true, true, false)
  return fc
    .record({
      exists: mostly,
      hasOwnGroup: mostly,
      memberOf: fc.subarray(['', 'a', 'b']),
      password: oneOf(...PASSWORDS),
      aging: oneOf('0:99999:7::', '::::', '1:90:14:30:25000'),
      home: homes,
    })
    .map(({ exists, hasOwnGroup, memberOf, password, aging, home }) => {
      const group = (suffix: string, gid: number) =>
        addGroup(name + suffix, gid, exists && memberOf.includes(suffix) ? name : '')
      return [
        'mkdir skel; echo hello >skel/.profile',
        ...(hasOwnGroup === exists ? [group('', id)] : []),
        group('a', id + 1),
        group('b', id + 2),
        ...(exists ? [...addUser(scope, password, aging), ...home] : []),
      ]
    })
}

export const user: Generator = (scope) => {
  const { name, folder, id } = scope
  const groups = [`${name}a`, `${name}b`, id + 1, `${id + 2}`]
  const days = oneOf(-1, 0, 30, 90)
  const common = {
    password: oneOf(...PASSWORDS),
    password_lock: fc.boolean(),
    groups: fc.subarray(groups, { maxLength: 2 }),
  }
  const rare = {
    uid: oneOf(id, id + 5),
    group: oneOf(...groups),
    comment: oneOf('', 'Ada L', 'Zoë,,,'),
    home: oneOf(`/home/${name}`, `${folder}/home`, `${folder}/deep/home`, `${folder}/skel`),
    move_home: fc.boolean(),
    create_home: fc.boolean(),
    skeleton: oneOf(`${folder}/skel`, '/dev/null'),
    shell: oneOf('/bin/sh', '/bin/bash'),
    update_password: oneOf('always', 'on_create'),
    system: fc.boolean(),
    umask: oneOf('077', '027'),
    expires: oneOf(-1, 0, 2_160_000_000, 2_200_000_000.5),
    password_expire_min: days,
    password_expire_max: days,
    password_expire_warn: days,
    password_expire_account_disable: days,
    force: fc.boolean(),
  }
  const present = merged(
    argsOf({}, common, 2),
    argsOf({}, rare, 5),
    oneOf({}, {}, {}, { generate_ssh_key: true, ssh_key_type: 'ed25519' }),
    fc.boolean().map((append) => ({ append })),
  ).map(({ append, ...args }) => ('groups' in args ? { ...args, append } : args))
  const absent = argsOf(
    { state: oneOf('absent') },
    { remove: fc.boolean(), force: fc.boolean() },
    1,
  )
  return fc.record({
    module: oneOf('user'),
    args: merged(oneOf({ name }), fc.oneof({ arbitrary: present, weight: 7 }, absent)),
    start: accountStart(scope),
  })
}

export const group: Generator = (scope) => {
  const { name, id } = scope
  const own = addGroup(name, id)
  const other = addGroup(`${name}a`, id + 1)
  return fc.record({
    module: oneOf('group'),
    args: merged(
      argsOf({ name: oneOf(name) }, { system: fc.boolean() }),
      oneOf<Record<string, unknown>[]>(
        {},
        { gid: id },
        { gid: id + 2 },
        { gid: id + 1 },
        { gid: id + 1, non_unique: true },
        { state: 'absent' },
        { state: 'absent', force: true },
      ),
    ),
    start: oneOf([other], [other, own], [other, own, ...addUser(scope)]),
  })
}

/** A public key that ssh-keygen accepts, all of whose bytes are `fill`. */
function publicKey(type: 'ssh-ed25519' | 'ssh-rsa', fill: number): string {
  const numbers =
    type === 'ssh-rsa' ? [Buffer.of(1, 0, 1), Buffer.alloc(129, fill)] : [Buffer.alloc(32, fill)]
  const fields = [Buffer.from(type), ...numbers].flatMap((field) => [
    Buffer.of(0, 0, 0, field.length),
    field,
  ])
  return `${type} ${Buffer.concat(fields).toString('base64')}`
}

const keys = oneOf(
  publicKey('ssh-ed25519', 1),
  publicKey('ssh-ed25519', 2),
  publicKey('ssh-rsa', 3),
)
const comments = oneOf('', '', ' ada@desk', ' two  words')
const joined = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((all) => all.join(''))

export const authorizedKey: Generator = (scope) => {
  const { name, folder, id } = scope
  const options = [
    'no-pty',
    'from="10.0.0.0/8",no-pty',
    'no-pty,from="10.0.0.0/8"',
    'command="a b"',
  ]
  const lines = joined(oneOf('', '', '', ...options.map((option) => `${option} `)), keys, comments)
  const texts = textOf(fc.oneof({ arbitrary: lines, weight: 4 }, oneOf('# note', '')))
  const ssh = `/home/${name}/.ssh`
  const files = fileWith(`${ssh}/authorized_keys`, texts).map((file) => [`mkdir ${ssh}`, ...file])
  return fc.record({
    module: oneOf('ansible.posix.authorized_key'),
    args: argsOf(
      {
        user: oneOf(name),
        key: fc.array(lines, { minLength: 1, maxLength: 2 }).map((all) => all.join('\n')),
      },
      {
        state: oneOf('present', 'absent'),
        exclusive: fc.boolean(),
        key_options: oneOf(...options),
        comment: oneOf('new', 'two  words'),
        path: oneOf(`${ssh}/authorized_keys`, `${folder}/keys/file`),
        manage_dir: fc.boolean(),
        follow: fc.boolean(),
      },
    ),
    start: fc
      .oneof({ arbitrary: files, weight: 4 }, oneOf([]))
      .map((rest) => [addGroup(name, id), ...addUser(scope), addHome(scope), ...rest]),
  })
}

function hashed(host: string): string {
  const salt = Buffer.alloc(20, 7)
  return `|1|${salt.toString('base64')}|${createHmac('sha1', salt).update(host).digest('base64')}`
}

export const knownHosts: Generator = ({ folder }) =>
  oneOf('one.test', '[one.test]:2222').chain((host) => {
    const markers = oneOf('', '', '', '', '@cert-authority ', '@revoked ')
    const own = [host, host, `${host},10.0.0.1`, hashed(host)]
    const line = (names: string[]) => joined(markers, oneOf(...names), oneOf(' '), keys, comments)
    const lines = fc.oneof(
      { arbitrary: line([...own, 'two.test', '*.test']), weight: 6 },
      oneOf('# note'),
    )
    return fc.record({
      module: oneOf('known_hosts'),
      args: merged(
        argsOf({ name: oneOf(host), path: oneOf(`${folder}/hosts`) }, { hash_host: fc.boolean() }),
        fc.oneof(
          { arbitrary: argsOf({ key: line(own) }, { state: oneOf('absent') }), weight: 6 },
          oneOf({ state: 'absent' }),
        ),
      ),
      start: fileWith('hosts', textOf(lines)),
    })
  })
