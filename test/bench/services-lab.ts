// Measures a lab with all services, of this checkout or of the last release. Run them one after
// the other, as two would starve each other.
import { ServicesLab } from '../lab/acceptance/lab.ts'
import { LAST_RELEASE, releasedCheckout } from '../lab/released.ts'

export const hasPeer = process.env['PEERS'] !== 'ours'

export async function inLab<T>(
  side: 'ours' | 'release',
  measure: (lab: ServicesLab) => Promise<T>,
): Promise<T> {
  const lab = new ServicesLab()
  try {
    if (side === 'ours') await lab.start()
    else await lab.create('all', undefined, await releasedCheckout(LAST_RELEASE))
    return await measure(lab)
  } finally {
    await lab.cluster?.started.remove()
  }
}

export function printRatio(title: string, ours: number, release: number, target: number): void {
  const [own, other] = [ours, release].map((figure) => Number(figure.toPrecision(3)))
  const result = `at most ${target}: ${ours / release <= target ? 'met' : 'missed'}`
  const ratio = (ours / release).toFixed(2)
  console.log(`${title}: ${own} against ${other} of ${LAST_RELEASE}, ${ratio}; ${result}`)
}
