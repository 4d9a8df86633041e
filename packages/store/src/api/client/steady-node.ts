import { errorCode } from '@quorate/base'
import { assertAuthorized } from '../../protocol/assert-authorized.ts'
import { StoreError } from '../../errors.ts'
import { assertFitted } from '../../protocol/frame-limit.ts'

/**
 * Uses one node for as long as it responds, so that reads do not jump back and forth, and then the next.
 *
 * It never looks for the leader, so it also works without one.
 */
export class SteadyNode<Place extends string> {
  readonly #places: readonly Place[]
  readonly #ask: (place: Place, request: Uint8Array) => Promise<Uint8Array>
  #current = 0

  constructor(places: readonly Place[], ask: (place: Place, request: Uint8Array) => Promise<Uint8Array>) {
    this.#places = places
    this.#ask = ask
  }

  /** Tries each node at most once. @throws STORE_NOT_AUTHORIZED, STORE_INPUT_TOO_LARGE, STORE_RESULT_TOO_LARGE; STORE_UNREACHABLE, whose `cause` is a refused login if there was one */
  async ask(request: Uint8Array): Promise<Uint8Array> {
    const failures: string[] = []
    let cause: unknown
    let internal: unknown
    const first = this.#current
    for (let i = 0; i < this.#places.length; i += 1) {
      const index = (first + i) % this.#places.length
      const place = this.#places[index] as Place
      try {
        const answer = await this.#ask(place, request)
        this.#current = index
        return answer
      } catch (error) {
        assertAuthorized(error)
        assertFitted(error)
        if (['RPC_LOGIN_FAILED', 'RPC_NOT_AUTHENTICATED'].includes(errorCode(error) ?? '')) cause = error
        if (errorCode(error) === 'RPC_INTERNAL') internal = error
        failures.push(`${place}: ${(error as Error).message}`)
      }
    }
    const what = cause === undefined ? 'no node responded' : 'authentication failed'
    cause ??= internal
    throw new StoreError(
      'STORE_UNREACHABLE',
      `${what} (${failures.join('; ')})`,
      {},
      cause === undefined ? {} : { cause },
    )
  }
}
