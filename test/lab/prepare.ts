// Starts Docker and builds the node image and the package, so that labs which run side by side do
// not both try to.
import { ensurePackage } from '../../lab/agents.ts'
import { ensureDaemon } from '../../lab/daemon.ts'
import { DEFAULT_BASE, ensureImage, SERVICES_BASE } from '../../lab/image.ts'

await ensureDaemon()
await Promise.all([DEFAULT_BASE, SERVICES_BASE].map(ensureImage))
await ensurePackage()
