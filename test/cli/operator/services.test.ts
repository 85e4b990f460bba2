import assert from 'node:assert/strict'
import { SERVICES } from '../../../agent/src/cluster/services/builtin-roles.ts'
import { suite } from '../../harness.ts'
import { failed, withHome } from '../operator.ts'

const test = suite('cli/operator/services')
withHome(test)

test('cluster init refuses more services than can be on by default, and drops none', async () => {
  const { message } = await failed(`cluster init --name other --services ${SERVICES.join()}`)
  assert.equal(message, 'a cluster starts with at most 14 services')
})

test.run()
