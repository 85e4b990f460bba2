// Starts Docker, and builds the node images, the packed environments and the package, so that labs
// which run side by side do not both try to.
import { ensurePackage } from '../../lab/agents.ts'
import { ensureDaemon } from '../../lab/daemon.ts'
import { DEFAULT_BASE, ensureImage, SERVICES_BASE } from '../../lab/image.ts'
import { packedForLab } from '../../lab/packed.ts'
import { servicesOf } from '../../lab/services.ts'

async function ensureImages(): Promise<void> {
  await ensureDaemon()
  await Promise.all([DEFAULT_BASE, SERVICES_BASE].map((base) => ensureImage(base)))
}

await Promise.all([ensureImages(), packedForLab(servicesOf('all')), ensurePackage()])
