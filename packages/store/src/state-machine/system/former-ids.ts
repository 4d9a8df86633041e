import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { State } from '../image/state.ts'
import { carriedKey, systemRowsOf, writeSystemRow } from './system-rows.ts'

const key = 'former-ids-1'
export const maxFormerIds = 16

/** The ids of the stores that a state was moved or restored from, newest first. Copies of release 0.13 and earlier added none. */
export function formerIdsOf({ carried }: Partial<Pick<State, 'carried'>>): string[] | undefined {
  return carried && (systemRowsOf(() => carried).get(key) as string[] | undefined)
}

/** `state` as a backup or a move takes it from the store `id`. It is no write: the offset and the hash stay. */
export function copiedFrom(state: State, id: string | undefined): State {
  if (id === undefined) return state
  const row = new ByteWriter(256)
  writeSystemRow(row, key, [...new Set([id, ...(formerIdsOf(state) ?? [])])].slice(0, maxFormerIds))
  return new State(
    Object.assign({}, state, { carried: state.carried.set(carriedKey(key), row.written(), {}) }),
  )
}
