// The gate's cluster keeps its data on a small disk from the start, so that a later stage can fill it.
import { addDataDisk } from '../disks.ts'
import type { TestNode } from '../nodes.ts'

export const addReleaseDisk = (node: TestNode): Promise<void> => addDataDisk(node, 4000)
