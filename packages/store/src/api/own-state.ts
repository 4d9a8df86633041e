import { type Engine, imageEngine, imageState } from '../state-machine/engine.ts'
import type { State } from '../state-machine/image/state.ts'

type Layout = Pick<Engine, 'outline' | 'slots'>

interface HiddenProperties {
  readonly [imageState]?: State
  readonly [imageEngine]?: Layout
}

/** Finds the state of one definition in an image, which another definition may have made. */
export class OwnState {
  readonly #engine: Layout
  /** The position of each own part in the states of another definition, or -1. */
  readonly #positions = new WeakMap<Layout, readonly number[]>()

  constructor(engine: Layout) {
    this.#engine = engine
  }

  /** The definition's own parts of an image that may have more. @throws TypeError if one is missing */
  within(image: unknown): State {
    const { state, engine } = hiddenIn(image)
    if (engine === this.#engine) return state
    const positions = this.#positionsIn(engine)
    const missing = this.#engine.slots[positions.indexOf(-1)]
    if (missing === undefined) return state.withImages(positions.map((index) => state.images[index]))
    // Another version of the definition has the same parts, perhaps under other names or with further fields.
    if (engine.slots.length === positions.length) return state
    throw new TypeError(
      `expected an image of this definition, but the image lacks its part '${missing.name}' with record id ${missing.ids.join('.')}, or has it with other fields`,
    )
  }

  /** The state of an image that has no further parts. @throws TypeError */
  whole(image: unknown, call: string): State {
    const state = this.within(image)
    const { slots } = hiddenIn(image).engine
    if (slots.length === state.images.length) return state
    const others = slots.filter(({ ids }) => !(ids.join('.') in this.#engine.outline))
    const names = others.map(({ name }) => `'${name}'`).join(', ')
    throw new TypeError(
      `expected an image of this definition, but the image also has ${names}, which ${call} would drop; use stateMachineOf with the whole definition`,
    )
  }

  #positionsIn(other: Layout): readonly number[] {
    return this.#positions.getOrInsertComputed(other, () => {
      const theirs = signatures(other)
      return signatures(this.#engine).map((signature) => theirs.indexOf(signature))
    })
  }
}

/** The record id, name and fields of each part. */
function signatures({ slots, outline }: Layout): string[] {
  const plain = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? `${value}n` : value)
  return slots.map(({ ids }) => JSON.stringify([ids, outline[ids.join('.')]], plain))
}

function hiddenIn(image: unknown): { readonly state: State; readonly engine: Layout } {
  const { [imageState]: state, [imageEngine]: engine } = (image ?? {}) as HiddenProperties
  if (state !== undefined && engine !== undefined) return { state, engine }
  throw new TypeError(
    'expected an image of this definition: the empty image, the result of a fold, or store.image',
  )
}
