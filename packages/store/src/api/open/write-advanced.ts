import { correctedTime } from '../../node/leader/log-time.ts'
import type { Replicated } from '../../node/replica/snapshot.ts'
import type { StoreCopy } from '../../node/replica/store-copy.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { State } from '../../state-machine/image/state.ts'

/** The write rate that a store is assumed to stay below on average: a million records a second. */
const recordsPerMs = 1_000

/**
 * Replaces the state of `node` with `source`, at an offset beyond those of the history that was lost after `source`.
 *
 * The offset comes from the clock. A fixed gap would issue the same offsets again if one backup were restored twice.
 *
 * @param events - the entries of the permanent history of `source`, unless the node's own log has them
 * @param records - see `writeReplicated`
 */
export async function writeAdvanced<D extends Definition>(
  copy: StoreCopy,
  node: StoreNode<D>,
  source: Replicated,
  minOffset: number,
  events?: AsyncIterable<Uint8Array>,
  records?: AsyncIterable<Uint8Array>,
): Promise<void> {
  const { engine, clock } = node.parts
  const nowMs = Math.floor(clock.wallTime())
  // The second term matters for a store that an earlier `minOffset` has put ahead of the clock.
  const sinceLastWriteMs = source.state.offset === 0 ? 0 : nowMs - Math.floor(source.last.now)
  const ahead = source.state.offset + Math.max(1, sinceLastWriteMs) * recordsPerMs
  const offset = Math.max(nowMs * recordsPerMs, ahead, minOffset)
  const state = new State(Object.assign({}, source.state, { offset }))
  const { history: before } = source
  const gap = [source.state.offset, offset] as const
  const history = before?.phase === 'complete' ? { ...before, gaps: [...before.gaps, gap] } : undefined
  const advanced = {
    ...source,
    state,
    history,
    sessions: source.sessions.withRestoreAt(offset, source.state.offset),
    unfinished: [],
  }
  const { id, now } = node.replicated().last
  copy.begin({ id, now: Math.min(now, correctedTime(now, nowMs)) })
  if (events !== undefined) {
    copy.beginHistory(before?.generations?.current !== undefined)
    copy.addHistory(events)
  }
  copy.addState(engine, advanced, correctedTime(source.last.now, nowMs), records)
  await copy.written()
  await copy.ready()
}
