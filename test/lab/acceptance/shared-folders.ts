// Two users share a private folder, with no operator.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const COMMON = '/shared/groups/demo.thesis/common'

export function sharedFolderTests(test: Suite, lab: ServicesLab): void {
  test('folders: an invited user reads and writes after joining, and no longer after unshare', async () => {
    const node = lab.nodes[1]
    const asked = await lab.as('demo', 'cluster-os folder share thesis other')
    assert.match(asked, /^Ask other to run: cluster-os folder join demo\.thesis$/m)
    await untilThere(lab.node, 'test -d ~demo/demo.thesis-shared/common')
    await lab.as('demo', 'echo first >demo.thesis-shared/common/draft')
    const read = async () => (await lab.tryAs('other', `cat ${COMMON}/draft`, node)).stderr
    assert.match(await read(), /Permission denied/)

    await lab.as('other', 'cluster-os folder join demo.thesis', node)
    await untilThere(node, 'test -L ~other/demo.thesis-shared')
    const written = `srun sh -c 'echo second >demo.thesis-shared/common/notes'`
    await untilThere(node, `runuser -l other -c "${written}" || ! sleep 3`)
    assert.equal(await lab.as('demo', `cat ${COMMON}/{draft,notes}`), 'first\nsecond')
    assert.match((await lab.tryAs('ops', `ls ${COMMON}`)).stderr, /Permission denied/)

    const unasked = await lab.tryAs('demo', 'cluster-os folder unshare thesis other')
    assert.match(unasked.stdout + unasked.stderr, /other loses demo\.thesis[^]*nothing was changed/)
    await lab.as('demo', `rm ${COMMON}/notes; cluster-os folder unshare thesis other --yes`)
    await untilThere(node, '! id other | grep -q thesis')
    assert.match(await read(), /Permission denied/)
    await lab.tryAs('demo', 'cluster-os folder leave thesis --yes')
    await untilThere(node, '! id demo | grep -q thesis')
  })
}
