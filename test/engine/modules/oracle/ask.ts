// Runs generate.py on a fresh node, like the one that test/lab/modules.test.ts starts.
import { join } from 'node:path'
import { $ } from '../../../../tooling/command.ts'
import { startNodes } from '../../../lab/nodes.ts'
import { ensureAnsible } from '../../../oracle.ts'

await ensureAnsible()
const started = await startNodes(1)
try {
  const words = [join(import.meta.dirname, 'generate.py'), started.lab.inventory]
  await $({ stdio: 'inherit' })`python3 ${words}`
} finally {
  await started.remove()
}
