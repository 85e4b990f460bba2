// A new certificate takes effect without a restart, which would cut every notebook's connection.
import { readFileSync } from 'node:fs'
import { Server } from 'node:tls'

const CHECK_MS = 1000

/**
 * Applies to each TLS server that the process creates afterwards.
 * @param {string} file has the chain and the key
 */
export function followCertificate(file) {
  const { setSecureContext } = Server.prototype
  // A server's constructor calls it, with the ciphers that later contexts have to keep.
  Server.prototype.setSecureContext = function (options) {
    setSecureContext.call(this, options)
    let current = ''
    const check = () => {
      try {
        const pem = readFileSync(file, 'utf8')
        if (pem === current) return
        current = pem
        setSecureContext.call(this, { ...options, cert: pem, key: pem })
      } catch (error) {
        console.error(`the certificate was not replaced: ${String(error)}`)
      }
    }
    setInterval(check, CHECK_MS).unref()
  }
}
