// Writes a staged tree as a .deb, without dpkg-deb, which many workstations lack. The format is
// deb(5): an ar archive of a version and two tar files. A node unpacks gzip much faster than xz.
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'

const BLOCK = 512

/** `stage` is laid out as for `dpkg-deb --build`. Everything is root's, and dated `epochS`. */
export function writeDeb(stage: string, file: string, epochS: number): void {
  const members = {
    'debian-binary': Buffer.from('2.0\n'),
    'control.tar.gz': tarOf(join(stage, 'DEBIAN'), epochS),
    'data.tar.gz': tarOf(stage, epochS),
  }
  const parts = Object.entries(members).flatMap(([name, bytes]) => {
    const owner = '0     0     100644  '
    const size = String(bytes.length).padEnd(10)
    const header = `${name.padEnd(16)}${String(epochS).padEnd(12)}${owner}${size}\`\n`
    return [Buffer.from(header), bytes, Buffer.alloc(bytes.length % 2, '\n')]
  })
  writeFileSync(file, Buffer.concat([Buffer.from('!<arch>\n'), ...parts]))
}

function tarOf(folder: string, epochS: number): Buffer {
  const entries = (path: string): Buffer[] => {
    const stat = statSync(join(folder, path))
    // A folder's mode must not depend on the umask here.
    const mode = stat.isDirectory() ? 0o755 : stat.mode & 0o777
    if (!stat.isDirectory()) {
      const bytes = readFileSync(join(folder, path))
      const padding = Buffer.alloc((BLOCK - (bytes.length % BLOCK)) % BLOCK)
      return [tarHeader(path, mode, bytes.length, epochS), bytes, padding]
    }
    const paths = readdirSync(join(folder, path)).map((name) => `${path}/${name}`)
    const below = paths.filter((each) => each !== './DEBIAN').toSorted()
    return [tarHeader(`${path}/`, mode, 0, epochS), ...below.flatMap(entries)]
  }
  return gzipSync(Buffer.concat([...entries('.'), Buffer.alloc(2 * BLOCK)]), { level: 1 })
}

/** The ustar header of pax(1); a path over 100 bytes is split at a slash. */
function tarHeader(path: string, mode: number, size: number, epochS: number): Buffer {
  const header = Buffer.alloc(BLOCK)
  const octal = (value: number, at: number, digits: number): void =>
    void header.write(value.toString(8).padStart(digits, '0'), at)
  const cut = path.length > 100 ? path.indexOf('/', path.length - 101) : -1
  header.write(path.slice(cut + 1), 0)
  header.write(path.slice(0, Math.max(cut, 0)), 345)
  octal(mode, 100, 7)
  for (const at of [108, 116]) octal(0, at, 7)
  octal(size, 124, 11)
  octal(epochS, 136, 11)
  header.write(`${' '.repeat(8)}${path.endsWith('/') ? '5' : '0'}`, 148)
  header.write('ustar\u000000root', 257)
  header.write('root', 297)
  const sum = header.reduce((all, byte) => all + byte, 0)
  octal(sum, 148, 7)
  return header
}
