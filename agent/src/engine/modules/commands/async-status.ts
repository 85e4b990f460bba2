// async_status: what has become of a task that was left running with `async` and `poll: 0`.
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { defineModule } from '../common/module.ts'
import { choice, text } from '../common/params.ts'

export const asyncStatus = defineModule({
  name: 'async_status',
  summary: 'Get the status of an async task.',
  params: z.object({
    jid: text().describe('the job: ansible_job_id of the registered task'),
    mode: choice(['status', 'cleanup'])
      .default('status')
      .describe('status reports on the job; cleanup removes its files'),
  }),
  effect: 'runs',
  returns: {
    ansible_job_id: 'the job',
    started: '1',
    finished: '1 once it has finished, otherwise 0',
    results_file: 'the folder of its files on the host',
  },
  examples: `- apt: { upgrade: dist }
  async: 3600
  poll: 0
  register: upgrade
- async_status: { jid: "{{ upgrade.ansible_job_id }}" }
  register: job
  until: job.finished
  retries: 100`,
  notes: ['The full result of a module is available only in the run that started it.'],
  probe: async (params, { host, job }) => {
    if (!/^\w[\w.]*$/.test(params.jid)) {
      return { failure: `there is no job ${params.jid} on ${host.name}` }
    }
    if (host.isOverlay) {
      return { isChanged: new Unknown('the task was not run', `job ${params.jid}`) }
    }
    const report = await job(params.jid, params.mode)
    const told = { isChanged: report.isChanged, result: report.result }
    return report.failure === undefined ? told : { ...told, failure: report.failure }
  },
})
