// An OpenID Connect provider on the lab's own network: oidc-provider, with its login form for development.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import OidcProvider from 'oidc-provider'
import type { TestNode } from './nodes.ts'

export interface Provider {
  readonly issuer: string
  readonly ca: string
  /** Of the client `hub`. */
  readonly secret: string
  stop(): void
}

/**
 * The login NAME has the verified address NAME@example.edu in UserInfo, and NAME+token in the ID
 * token. NAME+unverified claims the same address, and NAME+silent has no email_verified.
 */
function claimsOf(sub: string, use: string) {
  const [name, kind] = sub.split('+')
  if (use !== (kind === 'token' ? 'id_token' : 'userinfo')) return { sub }
  const verified = kind === 'silent' ? {} : { email_verified: kind !== 'unverified' }
  return { sub, email: `${name}@example.edu`, ...verified }
}

export async function startProvider(node: TestNode, callback: string): Promise<Provider> {
  const host = await node.read("ip -4 route show default | awk '{ print $3 }'")
  const pem = await node.read(
    `openssl req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=provider -addext subjectAltName=IP:${host}`,
  )
  const server = createServer({ key: pem, cert: pem }).listen(0, host)
  await once(server, 'listening')
  const issuer = `https://${host}:${(server.address() as AddressInfo).port}`
  const secret = randomBytes(16).toString('hex')
  const provider = new OidcProvider(issuer, {
    clients: [{ client_id: 'hub', client_secret: secret, redirect_uris: [callback] }],
    claims: { email: ['email', 'email_verified'] },
    conformIdTokenClaims: false,
    findAccount: (_, sub) => ({ accountId: sub, claims: (use) => claimsOf(sub, use) }),
  })
  const answer = provider.callback()
  server.on('request', (request, response) => void answer(request, response))
  const stop = (): void => server.close().closeAllConnections()
  return { issuer, ca: pem.slice(pem.indexOf('-----BEGIN CERT')), secret, stop }
}
