// make image: node images/build.ts BASE [MANIFEST] [DISTRIBUTION]
import { relative } from 'node:path'
import { ROOT } from '../tooling/paths.ts'
import { baseNamed, ensureNodeImage } from './image.ts'
import { distributionNamed, packParts, putBeside } from './pack.ts'
import { main, say } from './step.ts'

await main(async () => {
  const [base = '', pinFile, name = ''] = process.argv.slice(2)
  const distribution = distributionNamed(name)
  const files = await ensureNodeImage(baseNamed(base), pinFile)
  await putBeside(files.image, await packParts(distribution))
  say(`the image and its installer are in ${relative(ROOT, files.folder)}. To make a stick:`)
  console.log(`    cluster-os usb ${relative(ROOT, files.image)} --seed seed.yml -o /dev/sdX`)
})
