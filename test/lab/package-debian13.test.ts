// Goal: the package is installed, upgraded, removed and purged cleanly on Debian 13.
import { labSuite } from '../harness.ts'
import { LAB_LIMIT_MS } from './nodes.ts'
import { packageTests } from './package.ts'

const test = labSuite('lab/package-debian13', { timeoutMs: LAB_LIMIT_MS })

packageTests(test, 'debian13')

test.run()
