// `make ledger`: lists the last run of everything that the soak runs, oldest first.
import { ROOT } from '../../lab/site.ts'
import { readRows } from './ledger.ts'
import { describeRow } from './soak.ts'

for (const row of readRows(ROOT)) console.log(describeRow(row))
