import { type Connection, type Transport, TransportError } from '@quorate/transport'

type Rule = (from: number, to: number) => boolean

/** Refuses connections between machines, as a firewall or a stopped proxy does. An address has the number of its machine. */
export class Firewall {
  readonly #rules = new Set<Rule>()
  readonly #open = new Map<Connection, readonly [from: number, to: number]>()

  /** It also closes the connections that match. @returns a function that removes the rule */
  refuse(rule: Rule): () => void {
    this.#rules.add(rule)
    for (const [connection, ends] of this.#open) if (rule(...ends)) void connection.close()
    return () => void this.#rules.delete(rule)
  }

  clear(): void {
    this.#rules.clear()
  }

  around(from: number, inner: Transport): Transport {
    return {
      listen: (address, handler, options) => inner.listen(address, handler, options),
      connect: async (address, options) => {
        const to = Number(/\d+/.exec(address)![0])
        const connection = await inner.connect(address, options)
        if ([...this.#rules].some((rule) => rule(from, to))) {
          await connection.close()
          throw new TransportError('TRANSPORT_REFUSED', `the firewall refuses ${address}`)
        }
        this.#open.set(connection, [from, to])
        void connection.closed.then(() => this.#open.delete(connection))
        return connection
      },
    }
  }
}
