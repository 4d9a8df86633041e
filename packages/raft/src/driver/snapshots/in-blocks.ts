import { raceSignal } from '@quorate/base'
import { RaftError } from '../../errors.ts'
import type { StateMachine } from '../../ports.ts'

/** The serialized state of a state machine. */
type Pieces = Iterable<Uint8Array> | AsyncIterable<Uint8Array>

/**
 * The current state of a state machine, in pieces.
 *
 * @throws RAFT_STATE_MACHINE_INVALID for anything but an iterable: `undefined` would count as an empty state, and the log would
 *   be compacted
 */
export function piecesOf(stateMachine: StateMachine): Pieces {
  const pieces: unknown = stateMachine.snapshot?.()
  const isIterable =
    typeof pieces === 'object' &&
    pieces !== null &&
    (Symbol.iterator in pieces || Symbol.asyncIterator in pieces)
  if (isIterable && !(pieces instanceof Uint8Array)) return pieces as Pieces
  throw invalid(`an iterable of pieces of bytes, not ${typeOf(pieces)}`)
}

/**
 * Joins `pieces` into blocks of at least `minBytes()`, except the last, for fewer and larger writes.
 *
 * @throws RAFT_STATE_MACHINE_INVALID for a piece that is not a Uint8Array
 */
export async function* inBlocks(
  pieces: Pieces,
  minBytes: () => number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let waiting: Uint8Array[] = []
  let bytes = 0
  for await (const piece of pieces) {
    if (!(piece instanceof Uint8Array)) throw invalid(`pieces that are Uint8Arrays, not ${typeOf(piece)}`)
    // The producer may reuse its buffer. `slice` of a Buffer would not copy.
    waiting.push(new Uint8Array(piece))
    bytes += piece.byteLength
    if (bytes < minBytes()) continue
    yield Buffer.concat(waiting)
    waiting = []
    bytes = 0
  }
  if (bytes > 0) yield Buffer.concat(waiting)
}

/** Yields `blocks` until `signal` aborts, and then throws its reason without waiting for a block that may never come. */
export async function* untilAborted(
  blocks: AsyncGenerator<Uint8Array, void, undefined>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    for (;;) {
      signal.throwIfAborted()
      const next = await raceSignal(blocks.next(), signal)
      if (next.done === true) return
      yield next.value
    }
  } finally {
    // `return` queues behind a pending `next`. The snapshot has already failed or finished, so its result does not matter.
    await raceSignal(blocks.return(), signal).catch(() => undefined)
  }
}

function typeOf(value: unknown): string {
  return value?.constructor.name ?? String(value)
}

function invalid(expected: string): RaftError {
  return new RaftError(
    'RAFT_STATE_MACHINE_INVALID',
    `\`snapshot\` has to return ${expected}; no snapshot was made`,
  )
}
