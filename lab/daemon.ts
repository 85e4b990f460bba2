// Finds the Docker daemon, or installs and starts it.
import { spawn } from 'node:child_process'
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { $ } from '../tooling/command.ts'
import { ensurePrograms, hasProgram, isRoot } from '../tooling/programs.ts'
import { say } from '../tooling/say.ts'
import { ROOT } from './site.ts'

const START_DEADLINE_MS = 45_000
const POLL_MS = 200
const LOG_LINES = 20
/** Where a daemon that was started by hand writes down who runs, by the name of the program. */
const PID_FILES = {
  dockerd: '/run/docker.pid',
  containerd: '/run/docker/containerd/containerd.pid',
}

export async function ensureDaemon(): Promise<void> {
  if (await daemonAnswers()) return
  await ensurePrograms({ docker: 'docker.io', dockerd: 'docker.io', iptables: 'iptables' })
  if (await daemonAnswers()) return
  if (!isRoot()) {
    throw new ClusterError('LAB', 'no docker daemon answers and only root may start one', {
      hint: 'run: sudo systemctl start docker (or sudo dockerd), and join the group docker',
    })
  }
  const log = join(ROOT, '.cache/lab/dockerd.log')
  if (existsSync('/run/systemd/system')) {
    say('starting the docker daemon by systemctl')
    await $({ nothrow: true })`systemctl start docker`
  } else {
    say(`starting dockerd in the background, its log is ${log}`)
    for (const [program, file] of Object.entries(PID_FILES)) forgetEnded(program, file)
    startInBackground(log)
  }
  const deadline = Date.now() + START_DEADLINE_MS
  while (Date.now() < deadline) {
    if (await daemonAnswers()) return
    await sleep(POLL_MS)
  }
  if (existsSync(log))
    console.error(readFileSync(log, 'utf8').split('\n').slice(-LOG_LINES).join('\n'))
  throw new ClusterError(
    'LAB',
    `the docker daemon did not answer in ${START_DEADLINE_MS / 1000} s`,
    {
      hint: existsSync(log) ? `the end of ${log} is printed above` : 'see: journalctl -u docker',
    },
  )
}

/** Whether a daemon is there to be asked. */
export async function daemonAnswers(): Promise<boolean> {
  if (!hasProgram('docker')) return false
  return (
    (await $({ nothrow: true })`docker version --format ${'{{.Server.Version}}'}`).exitCode === 0
  )
}

/**
 * Removes a pid file that an ended daemon left and whose number is another process's by now: docker
 * asks only whether some process has it, and would wait for that one for ever.
 */
export function forgetEnded(program: string, pidFile: string): void {
  if (!existsSync(pidFile)) return
  const comm = `/proc/${readFileSync(pidFile, 'utf8').trim()}/comm`
  if (existsSync(comm) && readFileSync(comm, 'utf8').trim() === program) return
  rmSync(pidFile)
}

function startInBackground(log: string): void {
  mkdirSync(join(log, '..'), { recursive: true })
  const file = openSync(log, 'a')
  // A session of its own, so that neither Ctrl-C nor the end of make ends the daemon.
  const path = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`
  const env = { ...process.env, PATH: path }
  spawn('dockerd', [], { detached: true, stdio: ['ignore', file, file], env }).unref()
  closeSync(file)
}
