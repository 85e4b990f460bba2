// The folders that the lab, the image's build and the tests share.
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'

export const ROOT = resolve(import.meta.dirname, '..')

/** The value of XDG_CACHE_HOME, or its default. `cluster-os env build` keeps its downloads there. */
export const CACHE_HOME = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache')

/** For results that are named by a digest of all their inputs. Every checkout finds them. */
export const SHARED_CACHE = join(CACHE_HOME, 'cluster-os-build')
