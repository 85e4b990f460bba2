// (Campaign.) The scenarios `editor:`, `software:` and `folders:` of the release gate, on two nodes.
import { labSuite } from '../harness.ts'
import { editorTests } from './acceptance/editor.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { notebookJobTests } from './acceptance/notebook-jobs.ts'
import { rightSoftwareTests } from './acceptance/right-software.ts'
import { sharedFolderTests } from './acceptance/shared-folders.ts'

const test = labSuite('lab/software', { campaign: true, timeoutMs: 2_700_000 })
const lab = new ServicesLab(2)

test.before(() => lab.start())
test.after(() => lab.cluster.started.remove())

editorTests(test, lab)
rightSoftwareTests(test, lab)
notebookJobTests(test, lab)
sharedFolderTests(test, lab)

test.run()
