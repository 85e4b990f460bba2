// What `cluster-os upgrade` says about a hub that the site knows by its node port.
import type { Desired } from '../../../agent/src/cli/service-api.ts'
import { hubOf } from './hub-settings.ts'

/** controller/links.py keeps the links of such a hub until `hub_name` is set. */
export function upgradeNotice(desired: Desired): string[] {
  const hub = hubOf(desired)
  const hasLogin = Boolean(hub.setting('jupyterhub_oidc'))
  const hasCertificate = Object.hasOwn(hub.secrets, 'tls_certificate')
  if (hub.setting('hub_name') || !(hasLogin || hasCertificate)) return []
  const name = hub.name ?? 'NAME'
  return [
    'the hub keeps its address and port. To give it one name without a port:',
    ...(hasLogin ? [`  register at the site's login: https://${name}/hub/oauth_callback`] : []),
    ...(hasCertificate ? [`  check that the hub's certificate is for ${name}`] : []),
    `  then run: cluster-os config set vars.hub_name ${name}`,
  ]
}
