// Goal: the lab is like the image. Method: compare what the two are built from with the named
// exceptions, in both directions.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DEBIAN_PACKAGES, packagesOf } from '../../images/packages.ts'
import { DEFAULT_BASE, packagesIn, SERVICES_BASE } from '../../lab/image.ts'
import { IMAGE_ONLY, LAB_ONLY, listed } from '../../tooling/node-contents.ts'
import { ROOT } from '../../tooling/paths.ts'
import { filesIn } from '../../tooling/step.ts'
import { suite } from '../harness.ts'

const test = suite('images/contents')

const without = (all: readonly string[], others: readonly string[]): string[] =>
  all.filter((each) => !others.includes(each)).toSorted()

test('every package that only the image or only the lab has is a named exception', () => {
  const [image, lab] = [DEBIAN_PACKAGES, packagesIn(SERVICES_BASE)]
  assert.deepEqual(without(image, lab), listed(IMAGE_ONLY, 'packages').toSorted())
  assert.deepEqual(without(lab, image), listed(LAB_ONLY, 'packages').toSorted())
  assert.deepEqual(without(packagesOf('debian13'), image), [])
})

test('every file that only one of them has is a named exception, and every named file exists', () => {
  for (const [folder, exceptions] of [
    ['images/rootfs', IMAGE_ONLY],
    ['lab/rootfs', LAB_ONLY],
  ] as const) {
    const files = filesIn(join(ROOT, folder))
    const named = listed(exceptions, 'files').flatMap((path) => {
      const found = files.filter((file) => file === path || file.startsWith(`${path}/`))
      return found.length > 0 ? found : [path]
    })
    assert.deepEqual(files, named.toSorted())
  }
})

test('every unit that the image masks is a named exception', () => {
  const playbook = readFileSync(join(ROOT, 'images/provision.yml'), 'utf8')
  const masked = playbook.match(/(?<=systemctl .*mask ).*/g)?.flatMap((units) => units.split(' '))
  assert.deepEqual(masked, listed(IMAGE_ONLY, 'maskedUnits'))
})

test('logins on the base with services go through logind, and the plain base has no service', () => {
  assert.ok(packagesIn(SERVICES_BASE).includes('libpam-systemd'))
  assert.ok(!packagesIn(DEFAULT_BASE).includes('slurmd'))
})

test.run()
