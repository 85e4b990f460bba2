// The list of all tests. A test is one row in its family's table.
import { ADDRESS_TESTS } from '../filters/address.ts'
import { FILTERS } from '../filters/index.ts'
import type { Test } from '../runtime/plugin.ts'
import { ANSIBLE_TESTS } from './ansible.ts'
import { VALUE_TESTS } from './values.ts'

const tests = new Map<string, Test>([
  ...Object.entries(VALUE_TESTS),
  ...Object.entries(ANSIBLE_TESTS),
  ...Object.entries(ADDRESS_TESTS),
])

tests.set('filter', { run: (value) => typeof value === 'string' && FILTERS.has(value) })
tests.set('test', { run: (value) => typeof value === 'string' && tests.has(value) })

export const TESTS: ReadonlyMap<string, Test> = tests
