// Only a node with cgroup v2 ends a job that exceeds its memory, so vm/limits.test.ts calls this.
import assert from 'node:assert/strict'
import type { ServicesLab } from '../acceptance/lab.ts'
import { asDemo, openForm, rowOf, runAgain, submit, untilReloaded, write } from './pages.ts'

const script = (node: string): string => `#!/bin/bash
#SBATCH --nodelist=${node}
python3 -c 'data = b"x" * 140 * 2**20; print("it fits")'
`

/** The page says why the job has ended, and runs it again with twice the memory. */
export async function assertPageExplainsMemory(lab: ServicesLab, node: string): Promise<void> {
  await write(lab, 'hungry.sh', script(node))
  await asDemo(lab, async (page) => {
    await openForm(page, 'hungry.sh')
    const id = await submit(page, { 'Memory in GiB': '0.1', Hours: '0.5' })
    await page.goto('/hub/cluster')
    const why = /out of memory.*It ran out of memory: it had 103 MiB\. Ask for more with --mem/
    await untilReloaded(page, rowOf(id), why)
    await runAgain(page, id)
    assert.equal(await page.getByLabel('Memory in GiB').inputValue(), '0.2')
    await submit(page)
    await untilReloaded(page, 'main', /completed.*--mem=205M.*it fits/)
  })
}
