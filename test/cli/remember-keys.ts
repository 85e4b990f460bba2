// Tests open the same key files hundreds of times, and each scrypt takes 0.4 s. Importing this
// module makes the process remember each result of the real function.
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'

const { scryptSync } = crypto
const results = new Map<string, Buffer>()

crypto.scryptSync = (...args) => {
  const inputs = JSON.stringify(args)
  const result = results.get(inputs) ?? scryptSync(...args)
  results.set(inputs, result)
  return Buffer.from(result)
}
syncBuiltinESMExports()
