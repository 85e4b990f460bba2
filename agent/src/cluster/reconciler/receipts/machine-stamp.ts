// What built-in plays depend on although no variable shows it, and what a boot or an upgrade can
// change: the package, the kernel and the hardware. A stored receipt is valid for one stamp.
import { hash } from 'node:crypto'
import { changedAtMs } from '../../../shared/sys/files.ts'
import {
  displayDevices,
  kernel,
  machineName,
  memoryBytes,
  processor,
} from '../../../shared/sys/machine.ts'

/** The unit in which plays count memory. */
const memoryMib = (): number => Math.floor(memoryBytes() / 2 ** 20)

/** Call it at the agent's start. `installed`: a file of the package. */
export function machineStamp(installed: string): () => string {
  // Each installation makes new files, so an upgrade after a downgrade has another stamp too. The
  // GPUs' drivers may load later, so the devices are those of the same moment in each boot.
  const atStart = [changedAtMs(installed), kernel(), displayDevices()]
  return () => hash('sha256', JSON.stringify([atStart, processor(), memoryMib(), machineName()]))
}
