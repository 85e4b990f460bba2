// `make ledger`: gives new test files a row, drops the rows of deleted ones, and lists what is due.
import { ROOT } from '../../lab/site.ts'
import { readDue, updateLedger } from './ledger.ts'
import { describeDue } from './rotation.ts'

updateLedger(ROOT)
const { due, summary } = readDue(ROOT)
for (const row of due) console.log(describeDue(row))
console.log(summary)
