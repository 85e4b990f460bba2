// Everyday work with small files, and its inputs on the node's own disk.

export const LOCAL = '/var/tmp/bench'
const PACKAGES = 'requests jinja2 pyyaml'

export const SOURCES = `set -e; mkdir -p ${LOCAL}/source; cd ${LOCAL}/source
for n in $(seq 300); do mkdir -p d$((n % 20)); seq $n 900 >d$((n % 20))/f$n; done
git init -q; git add .; git -c user.name=demo -c user.email=demo@localhost commit -qm files; git gc -q`
export const TOOLS = `set -e; cd ${LOCAL}; test -x tools/bin/pip || python3 -m venv tools
tools/bin/pip -q install uv; tools/bin/pip -q download -d wheels ${PACKAGES}`
const OFFLINE = `--no-index --find-links ${LOCAL}/wheels`
const UV = `${LOCAL}/tools/bin/uv -q --cache-dir ${LOCAL}/uv`

export interface Work {
  readonly id: string
  readonly title: string
  /** It runs in a new folder, after `before`. */
  readonly command: string
  readonly before?: string
  /** It needs the wheels and uv, from the package index. */
  readonly needsTools?: boolean
}

const VENV = 'python3 -m venv v'
const CLONE = `git clone -q file://${LOCAL}/source c`
const INSTALL = `v/bin/python -m pip -q install --no-compile ${OFFLINE} ${PACKAGES}`
export const AGAINST_LOCAL: [Work, target: number][] = [
  [{ id: 'venv', title: '`python3 -m venv`', command: VENV }, 5],
  [{ id: 'pip', title: '`pip --version` in it', before: VENV, command: 'v/bin/pip --version' }, 8],
  [{ id: 'clone', title: '`git clone` of 300 files', command: CLONE }, 30],
  [
    {
      id: 'status',
      title: '`git status` in them, twice',
      before: CLONE,
      command: 'git -C c status && git -C c status',
    },
    20,
  ],
]
export const AGAINST_UNLEASED: Work[] = [
  { id: 'install', title: '`pip install`', before: VENV, command: INSTALL, needsTools: true },
  {
    id: 'uninstall',
    title: '`pip uninstall`',
    before: `${VENV} && ${INSTALL}`,
    command: `v/bin/python -m pip -q uninstall -y ${PACKAGES}`,
    needsTools: true,
  },
  {
    id: 'uv',
    title: '`uv sync`',
    before: `${UV} init --bare --name p && ${UV} add --no-sync ${OFFLINE} ${PACKAGES}`,
    command: `${UV} sync --link-mode copy ${OFFLINE}`,
    needsTools: true,
  },
  {
    id: 'conda',
    title: '`conda create` of zstd and its libraries',
    before: `bash -lc 'conda create -qy --download-only -p ./e zstd'`,
    command: `bash -lc 'conda create -qy --offline -p ./e zstd'`,
  },
  {
    id: 'write',
    title: 'write 200 MB',
    command: 'dd if=/dev/zero of=f bs=1M count=200 conv=fsync',
  },
]
