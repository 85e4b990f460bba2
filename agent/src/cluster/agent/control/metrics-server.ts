// The Prometheus endpoint. If its port cannot be opened, the agent warns and keeps running.
import { ClusterError } from '../../../shared/errors.ts'
import { serveText, type TextServer } from '../../../shared/net/http-server.ts'
import { bySetting } from '../../node/settings.ts'

export class MetricsServer {
  #server: TextServer | undefined
  #failure: string | undefined

  /** Why metrics are not served. */
  get failure(): string | undefined {
    return this.#failure
  }

  async open(port: number, figures: () => string, log: (line: string) => void): Promise<void> {
    try {
      this.#server = await bySetting('metrics_port', () => serveText(port, figures))
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#failure = `${error.message}; ${error.hint}`
      log(`metrics: cannot listen; ${this.#failure}`)
    }
  }

  async close(): Promise<void> {
    await this.#server?.close()
  }
}
