// A process that waits at a barrier, gets a state folder's key, and prints a value sealed with it.
import { existsSync } from 'node:fs'
import { sealOf } from '../../../agent/src/engine/journal/encryption.ts'

const [folder = '', gate = ''] = process.argv.slice(2)

process.stdout.write('ready')
// Nothing but a loop is exact enough: it must not sleep while others begin.
while (!existsSync(gate));
process.stdout.write(sealOf(folder).close('text', 'it'))
