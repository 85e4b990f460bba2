// make image: node images/build.ts BASE [MANIFEST] [DISTRIBUTION]
import { relative } from 'node:path'
import { packParts } from '../tooling/pack.ts'
import { ROOT } from '../tooling/paths.ts'
import { main, say } from '../tooling/step.ts'
import { distributionNamed, putBeside } from './beside.ts'
import { baseNamed, ensureNodeImage } from './image.ts'

await main(async () => {
  const [base = '', pinFile, name = 'upstream'] = process.argv.slice(2)
  const distribution = distributionNamed(name)
  const files = await ensureNodeImage(baseNamed(base), pinFile)
  await putBeside(files.image, await packParts(distribution))
  say(`the image and its installer are in ${relative(ROOT, files.folder)}. To make a stick:`)
  console.log(`    cluster-os usb ${relative(ROOT, files.image)} --seed seed.yml -o /dev/sdX`)
})
