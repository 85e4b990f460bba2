// The environment that comes with Cluster-OS, which `env add` takes without a file.
import { join } from 'node:path'
import { installationFolder, providerOf } from '../../../agent/src/cli/service-api.ts'
import { type Recipe, readRecipe } from './recipe.ts'

export const BUILT_IN: string = providerOf('first_environment').name

const PLATFORM = 'linux-64'

/** Other architectures have no lock, and solve the same requirements. */
export function builtInRecipe(name: string): Recipe & { readonly platform: string } {
  const options = { replacements: [], cuda: '', note: (): void => undefined }
  const read = (file: string): Recipe =>
    readRecipe(join(installationFolder(), 'tasks/environments', name, file), options)
  const { explicit } = read(`${PLATFORM}.lock`)
  return { ...read('environment.yml'), explicit, platform: PLATFORM }
}
