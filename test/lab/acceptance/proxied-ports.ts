// What a notebook in a job passes on under /proxy/PORT.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'

/** Prints its pid and port, and then answers "hello" in the background. */
const SERVER = `import os
from tornado import httpserver, ioloop, netutil, web, websocket
class Plain(web.RequestHandler):
    def get(self): self.write("hello")
class Socket(websocket.WebSocketHandler):
    def open(self): self.write_message("hello")
sockets = netutil.bind_sockets(0, "127.0.0.1")
if pid := os.fork():
    print(pid, sockets[0].getsockname()[1])
else:
    os.setsid()
    for each in range(3): os.dup2(os.open(os.devnull, os.O_RDWR), each)
    httpserver.HTTPServer(web.Application([(".*/ws", Socket), (".*", Plain)])).add_sockets(sockets)
    ioloop.IOLoop.current().start()`

/** The HTTP status, and the first message of a WebSocket. */
const ask = (page: Page, path: string): Promise<unknown> =>
  page.evaluate(`Promise.all([
    fetch('${path}/').then(({ status }) => status),
    new Promise((resolve) => {
      const socket = new WebSocket('wss://' + location.host + '${path}/ws')
      socket.onmessage = socket.onclose = ({ data }) => resolve(data ?? 'closed')
    })])`)

/** Kills demo's notebook, whose job runs on `node`. Another user then tries to take its port. */
export async function assertPortOutlastsJob(node: TestNode): Promise<void> {
  const pid = await node.read("pgrep -U demo -of 'bin/jupyterhub-singleuser$'")
  const listed = await node.read(`ss -Htlnp | grep pid=${pid},`)
  const [, host, port] = /([\d.]+):(\d+)/.exec(listed) ?? assert.fail(listed)
  await node.read(`kill -9 ${pid}`)
  await untilThere(node, `test ! -e /proc/${pid}`)
  const take = `import socket; socket.create_server(("${host}", ${port}), reuse_port=True)`
  const { stderr } = await node.sh(`runuser -u other -- python3 -c '${take}'`)
  assert.match(stderr, /Address already in use/)
}

/** `page` shows demo's notebook, whose job runs on `node`. */
export async function assertOwnPortsOnly(page: Page, node: TestNode): Promise<void> {
  const python = '$(ls /opt/cluster-os/envs/role.jupyter/*/bin/python | head -1)'
  for (const [user, expected] of Object.entries({
    demo: [200, 'hello'],
    nobody: [403, 'closed'],
  })) {
    const started = await node.read(`runuser -u ${user} -- ${python} -IBc ${quoteWord(SERVER)}`)
    const [pid, port] = started.split(' ')
    try {
      for (const route of ['', 'absolute/', 'localhost:', 'absolute/127.0.0.1:']) {
        const path = `/user/demo/proxy/${route}${port}`
        const answers = await ask(page, path)
        assert.deepEqual(answers, expected, `${user}'s ${path}: ${JSON.stringify(answers)}`)
      }
    } finally {
      await node.read(`kill ${pid}`)
    }
  }
}
