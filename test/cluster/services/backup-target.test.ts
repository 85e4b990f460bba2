// How `cluster-os backup setup` reads the files that name a target's credentials.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readTarget } from '../../../tasks/backup/commands/target.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/backup-target')

const folder = mkdtempSync(join(tmpdir(), 'backup-target-'))
test.after(() => rmSync(folder, { recursive: true }))

test('credentials are read in the same encodings as every other file', async () => {
  const text = 'AWS_ACCESS_KEY_ID=id\r\nAWS_SECRET_ACCESS_KEY=secret\r\n'
  const credentials = join(folder, 'credentials')
  for (const marked of [text, `\ufeff${text}`]) {
    const wide = (): Buffer => Buffer.from(marked, 'utf16le')
    for (const bytes of [Buffer.from(marked), wide(), wide().swap16()]) {
      writeFileSync(credentials, bytes)
      const { secrets } = await readTarget('s3:https://s3.example/bucket', 'pw', { credentials })
      assert.deepEqual(secrets, { password: 'pw', s3_key_id: 'id', s3_secret: 'secret' })
    }
  }
})

test.run()
