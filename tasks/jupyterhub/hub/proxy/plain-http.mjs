// Port 80: answers ACME's challenge HTTP-01, and sends everybody else to HTTPS.
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'

const CHALLENGES = '/.well-known/acme-challenge/'

/** @param {string} file has the answer, which is the token, a dot and the account's thumbprint */
export function plainHttp(file) {
  return createServer(async ({ url = '', headers }, response) => {
    if (url.startsWith(CHALLENGES)) {
      const answer = await readFile(file, 'utf8').catch(() => '')
      const isKnown = answer.startsWith(`${url.slice(CHALLENGES.length)}.`)
      response.writeHead(isKnown ? 200 : 404).end(isKnown ? answer : '')
      return
    }
    const target = url.startsWith('/') && URL.parse(`https://${headers.host}${url}`)
    if (target) response.writeHead(302, { location: target.href }).end()
    else response.writeHead(400).end()
  })
}
