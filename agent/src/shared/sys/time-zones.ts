// The names of time zones, from this machine's tzdata or else from the runtime.
import { fileKind, readTextIfThere } from './files.ts'

const FOLDER = '/usr/share/zoneinfo'

/** Intl has former names, such as Asia/Calcutta, which Debian 13 no longer installs. */
export function timeZones(): string[] {
  const listed = readTextIfThere(`${FOLDER}/zone.tab`)?.match(/(?<=\d\t)\w+\/\S+/g)
  return ['UTC', 'Etc/UTC', ...(listed ?? Intl.supportedValuesOf('timeZone'))]
}

/** Also true of the zones that belong to no country, such as Etc/GMT+1. */
export function isTimeZone(name: string): boolean {
  if (fileKind(`${FOLDER}/zone.tab`) === 'file') return fileKind(`${FOLDER}/${name}`) === 'file'
  try {
    // Intl ignores case, and the nodes do not.
    const found = new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone
    return found === name || found.toLowerCase() !== name.toLowerCase()
  } catch {
    return false
  }
}
