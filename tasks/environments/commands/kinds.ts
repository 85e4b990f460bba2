// A data set is stored and spread as an environment whose name starts with DATA-: OF_DATA in
// controller/image.py. No environment's name has capitals.
const OF_DATA = 'DATA-'
const DATA_FOLDER = '/opt/cluster-os/data'

export interface Kind {
  readonly command: 'env' | 'data'
  readonly noun: string
  readonly source: string
}

export const ENVIRONMENT: Kind = { command: 'env', noun: 'environment', source: 'FILE' }
export const DATA_SET: Kind = { command: 'data', noun: 'data set', source: 'FOLDER' }

export const kindOf = (stored: string): Kind => (stored.includes(OF_DATA) ? DATA_SET : ENVIRONMENT)

/** Of a data set's NAME or USER/NAME. */
export const storedName = (name: string): string => name.replace(/[^/]+$/, `${OF_DATA}$&`)
export const shownName = (stored: string): string => stored.replace(OF_DATA, '')

export function useLine(stored: string): string {
  const flat = shownName(stored).replace('/', '.')
  return kindOf(stored) === DATA_SET
    ? `${stored.includes('/') ? '' : 'every user can '}read it at ${DATA_FOLDER}/${flat}; for jobs: --constraint=data_${flat}`
    : `use it: module load ${stored}, and for jobs: --constraint=env_${flat}`
}
