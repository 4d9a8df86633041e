import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'

/** The outside services that handlers call: `/mails/ORDER` and `/reminders/OFFSET`. */
export class Providers implements AsyncDisposable {
  /** The orders whose mails were accepted. */
  readonly mailed = new Set<string>()
  refusedMails = 0
  isMailAway = false
  /** The next request for a reminder gets no response until `release`. */
  hangsNext = false
  /** The offset of that request's event, and the number of requests for it. */
  hung: { readonly offset: number; readonly response: ServerResponse; requests: number } | undefined
  readonly #server = createServer(({ url = '' }, response) => {
    const [, service, id = ''] = url.split('/')
    if (service === 'mails') this.#mail(id, response)
    else this.#remind(Number(id), response)
  })

  /** @returns its URL */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  release(): void {
    this.hung?.response.end()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections()
    if (this.#server.listening) await this.#server[Symbol.asyncDispose]()
  }

  #mail(order: string, response: ServerResponse): void {
    if (this.isMailAway) this.refusedMails += 1
    else this.mailed.add(order)
    response.writeHead(this.isMailAway ? 503 : 200).end()
  }

  #remind(offset: number, response: ServerResponse): void {
    if (this.hung?.offset === offset) this.hung.requests += 1
    if (this.hangsNext) this.hung = { offset, response, requests: 1 }
    else response.end()
    this.hangsNext = false
  }
}
