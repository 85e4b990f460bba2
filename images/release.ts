// make release: node images/release.ts BASE [MANIFEST] [GNUPG_KEY] [DISTRIBUTION]
import { copyFileSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { readComponents } from '../agent/licences.ts'
import { $ } from '../tooling/command.ts'
import { packParts } from '../tooling/pack.ts'
import { ROOT } from '../tooling/paths.ts'
import { ensurePrograms } from '../tooling/programs.ts'
import { DIST, filesIn, main, run, say, VERSION, writeSums } from '../tooling/step.ts'
import { distributionNamed, packedNames, putBeside } from './beside.ts'
import { baseNamed, ensureNodeImage } from './image.ts'
import { readManifest } from './manifest.ts'
import { archiveLicences } from './packed-licences.ts'
import { readyStickName, writeReadyStick } from './ready-stick.ts'
import { billOfMaterials } from './sbom.ts'

const LICENCES = './usr/share/doc/cluster-os/third-party-licences.txt'

await main(async () => {
  const [baseName = '', pinFile = '', key = '', kubernetes = 'upstream'] = process.argv.slice(2)
  const [base, distribution] = [baseNamed(baseName), distributionNamed(kubernetes)]
  if (key !== '') {
    await ensurePrograms({ gpg: 'gpg' })
    await run(['gpg', '--list-secret-keys', '--', key], { hint: `GnuPG has no secret key ${key}` })
  }
  const files = await ensureNodeImage(base, pinFile)
  await putBeside(files.image, await packParts(distribution))
  const [folder, part] = [join(DIST, 'release'), join(DIST, 'release.part')]
  rmSync(part, { recursive: true, force: true })
  mkdirSync(part)
  say('building the package for arm64')
  await run([process.execPath, 'agent/package.ts', 'arm64'])
  say('packing the command line for npm')
  await run(['npm', 'pack', '--pack-destination', part])
  const { image, installer, netboot, manifest, licences, deb } = files
  const arm = join(DIST, `cluster-os_${VERSION}_arm64.deb`)
  for (const file of [
    image,
    installer,
    netboot,
    ...Object.values(files.live),
    manifest,
    licences,
    deb,
    arm,
    join(ROOT, 'LICENSE'),
  ]) {
    copyFileSync(file, join(part, basename(file)))
  }
  for (const name of packedNames(image)) copyFileSync(join(files.folder, name), join(part, name))
  say('writing the ready stick')
  await writeReadyStick(files, join(part, readyStickName(files)))
  const texts = await $`dpkg-deb --fsys-tarfile ${deb} | tar -xO ${LICENCES}`
  writeFileSync(join(part, basename(LICENCES)), texts.stdout)
  say('collecting the licences of the packed environments')
  const packed = await archiveLicences(
    packedNames(image)
      .filter((name) => name.endsWith('.env'))
      .map((name) => join(part, name)),
    join(part, `${files.name}-packed-licences.tar.gz`),
  )
  const bundled = readComponents(DIST)
  const bill = billOfMaterials(readManifest(manifest), bundled, process.versions.node, packed)
  writeFileSync(join(part, `${files.name}.cdx.json`), `${JSON.stringify(bill, null, 2)}\n`)
  await writeSums(part)
  if (key !== '') {
    const signing = ['--armor', '--detach-sign', '--local-user', key, join(part, 'SHA256SUMS')]
    await run(['gpg', ...signing])
  }
  rmSync(folder, { recursive: true, force: true })
  renameSync(part, folder)
  say(`${relative(ROOT, folder)} is ready, ${key === '' ? 'unsigned (KEY= signs it)' : 'signed'}:`)
  for (const name of filesIn(folder)) console.log(`    ${name}`)
})
