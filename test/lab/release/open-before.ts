// What release 1.1 left open to all, before and after the upgrade that closes it.
import assert from 'node:assert/strict'
import type { ServicesLab } from '../acceptance/lab.ts'
import { untilThere } from '../wait.ts'

const NOTES = '/opt/cluster-os/data/demo.notes/one'
const COMMON = '/shared/groups/early/common'
const PEOPLE = { ann: 'early', ben: 'early', cyd: 'early,early-teachers' }

/** Gives the id of a held job that reads another user's data set. */
export async function leaveOpen(lab: ServicesLab, deb: string): Promise<string> {
  for (const [name, groups] of Object.entries(PEOPLE)) {
    await lab.operate(`user add ${name} --groups ${groups}`)
  }
  await untilThere(lab.node, 'ls -d ~ann/early-shared ~ben/early-shared ~cyd/early-shared')
  await lab.as('ann', `umask 002; mkdir ${COMMON}/top; echo 1 >${COMMON}/top/note`)
  await lab.as('ben', `echo 2 >>${COMMON}/top/note`)
  await lab.as('demo', 'mkdir notes; echo 1 >notes/one; cluster-os data add notes notes')
  assert.match(
    await lab.fromOutside('upgrade', deb, '--check'),
    /become private[^]*^ +cluster-os data share demo\/notes --public$/m,
  )
  return lab.as('other', `sbatch --parsable --hold -o ~/read --wrap 'cat ${NOTES}'`)
}

export async function assertClosed(lab: ServicesLab, job: string): Promise<void> {
  await untilThere(lab.node, `! runuser -u ben cat ${NOTES}`)
  await lab.as('other', `scontrol release ${job}`)
  await untilThere(lab.node, 'test -s ~other/read')
  assert.equal(await lab.as('other', 'cat read; rm read'), '1')
  for (const node of lab.nodes) await untilThere(node, `! runuser -u other cat ${NOTES}`)
  await lab.node.read('cluster-os data share demo/notes --public')
  assert.equal(await lab.as('other', `cat ${NOTES}`), '1')
  await lab.as('demo', 'cluster-os data remove notes; rm -r notes')
  const { stdout, stderr } = await lab.tryAs('ben', `cd ${COMMON}/top; cat note; rm -f note`)
  assert.match(stdout + stderr, /^1\n2\n?rm: .*Permission denied/)
  await lab.as('cyd', `rm ${COMMON}/top/note`)
  await lab.operate(`user remove ${Object.keys(PEOPLE).join(' ')}`)
  await lab.node.read(`rm -rf /shared/groups/early /shared/home/{${Object.keys(PEOPLE).join()}}`)
}
