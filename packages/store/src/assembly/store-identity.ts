import { errorCode, type Random } from '@quorate/base'
import { randomId } from '@quorate/base/internal'
import type { Caller } from '../client/calls/caller.ts'
import type { State } from '../state-machine/image/state.ts'
import type { Machine } from '../state-machine/machine.ts'
import { idCommand, idOf } from '../state-machine/system/id-command.ts'

/** The property of a store that holds its {@link StoreIdentity}. */
export const identityKey: unique symbol = Symbol.for('quorate.identity')

/**
 * A random id in a store's replicated state, by which data outside the store can name it. The ids of a quorum, a directory and a
 * shared log change when the store is moved or grows into a quorum; this one stays.
 */
export interface StoreIdentity {
  /** By this node's state, so take a barrier first. A store has no id until `assign`. */
  current(): string | undefined
  /** Resolves with the id once it is committed, or with `undefined` if the application's authorization denies that. */
  assign(): Promise<string | undefined>
}

/** A store, as our other packages see it. */
export interface Identified {
  readonly [identityKey]: StoreIdentity
}

interface IdentifiedNode {
  readonly parts: { readonly engine: Machine; readonly random: Random }
  readonly commands: Pick<Caller, 'call'>
  replicated(): { readonly state: State }
}

export function storeIdentity(node: IdentifiedNode): StoreIdentity {
  return {
    current: () => idOf(node.replicated().state),
    async assign() {
      const { engine, random } = node.parts
      const input = engine.encodeInput(idCommand, { id: randomId(random) })
      try {
        return await node.commands.call(idCommand, input, (answer) => engine.decodeAnswer(answer) as string)
      } catch (error) {
        if (errorCode(error) === 'STORE_NOT_AUTHORIZED') return undefined
        throw error
      }
    },
  }
}
