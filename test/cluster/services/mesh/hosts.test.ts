// The mesh's tasks for /etc/hosts, on a copy of that file.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withPrivateFolder } from '../../../../agent/src/shared/sys/files.ts'
import { ROOT } from '../../../../lab/site.ts'
import { callCli } from '../../../cli/call.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/hosts')

const BEFORE = '127.0.0.1 localhost\n127.0.1.1\tpc1.school.edu PC1 pc1\n10.0.0.2 pc2 pc22\n'
const AFTER = `# BEGIN cluster-os
10.9.0.1 pc1
10.9.0.2 pc2
10.9.0.1 pc1.school.edu
# END cluster-os
127.0.0.1 localhost
127.0.1.1\tpc1.school.edu.outside-mesh PC1.outside-mesh pc1.outside-mesh
10.0.0.2 pc2.outside-mesh pc22
`

test('members lose their other addresses, and get them back when no service is on', () =>
  withPrivateFolder(async (folder) => {
    const at = (name: string): string => join(folder, name)
    const tasks = readFileSync(join(ROOT, 'tasks/wireguard/hosts.yml'), 'utf8')
    writeFileSync(at('tasks.yml'), tasks.replaceAll('/etc/', `${folder}/`))
    writeFileSync(
      at('site.yml'),
      '- {hosts: all, gather_facts: false, tasks: [import_tasks: tasks.yml]}',
    )
    writeFileSync(at('hostname'), 'pc1.school.edu\n')
    writeFileSync(at('hosts'), BEFORE)
    const run = async (vars: object): Promise<string> => {
      const words = ['-i', 'localhost,', '-c', 'local', '-e', JSON.stringify(vars)]
      const { exitCode, stdout } = await callCli(['run', at('site.yml'), ...words])
      assert.equal(exitCode, 0, stdout)
      return readFileSync(at('hosts'), 'utf8')
    }
    const members = { mesh_ipv4: '10.9.0.1', cluster_os_hosts: ['10.9.0.1 pc1', '10.9.0.2 pc2'] }
    assert.equal(await run(members), AFTER)
    assert.equal(await run(members), AFTER)
    assert.equal(await run({}), BEFORE)
  }))

test.run()
