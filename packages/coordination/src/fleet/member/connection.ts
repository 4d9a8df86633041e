import type { Attempt } from '@quorate/store'
import type { memberCommands } from '../records/member-commands.ts'
import type { Assignment, MemberRow } from '../records/tables.ts'

/** A change of one member's rows. */
export interface OwnChange {
  readonly offset: number
  /** `assignments` has all of them. */
  readonly reset: boolean
  /** Its row as of `offset`, if it has one. */
  readonly member: MemberRow | undefined
  /** By unit; `undefined` for one that was deleted. */
  readonly assignments: ReadonlyMap<string, Assignment | undefined>
}

/** A fleet in a node or a client, as one member sees it. */
export interface Connection {
  readonly attempt: Attempt<ReturnType<typeof memberCommands>>
  /** It ends when `signal` aborts or the store closes. */
  changes(signal: AbortSignal): AsyncIterable<OwnChange>
}

/** The parts of `Store`, `StorePart` and `StoreClient` that a member uses. */
export interface FleetStore {
  readonly attempt: object
  changes(options: never): AsyncIterable<{
    readonly offset: number
    readonly reset: boolean
    readonly rows: object
    readonly image?: object
  }>
}

interface FleetRows {
  readonly members: Iterable<{ readonly after: MemberRow | undefined }>
  readonly assignments: Iterable<{
    readonly key: readonly [string, string]
    readonly after: Assignment | undefined
  }>
}

interface FleetImage {
  readonly members: { get(id: string): MemberRow | undefined }
  readonly assignments: { prefix(key: readonly [string]): Iterable<Assignment> }
}

/** @param name - the fleet's name in the definition; in a scope, `scope.name` @throws TypeError if there is no such fleet */
export function connect(store: FleetStore, name: string, id: string): Connection {
  const inFleet = (root: object | undefined): unknown =>
    name.split('.').reduce((outer, part) => (outer as Record<string, object> | undefined)?.[part], root)
  const attempt = inFleet(store.attempt) as Connection['attempt'] | undefined
  if (typeof attempt?.heartbeat !== 'function' || typeof attempt.report !== 'function')
    throw new TypeError(`joinFleet: the definition of this store has no fleet '${name}'`)
  const tables = ['members', 'assignments'].map((table) => ({ table: `${name}.${table}`, prefix: [id] }))
  // A node has every row, and a client receives only this member's.
  const options = 'image' in store ? { readLog: false } : { tables }
  return {
    attempt,
    async *changes(signal) {
      let member: MemberRow | undefined
      for await (const change of store.changes({ ...options, signal } as never)) {
        const { offset, reset } = change
        const image = inFleet(change.image) as FleetImage | undefined
        const assignments = new Map<string, Assignment | undefined>()
        if (image !== undefined && reset) {
          for (const row of image.assignments.prefix([id])) assignments.set(row.unit, row)
        } else {
          const rows = inFleet(change.rows) as FleetRows
          for (const { key, after } of rows.assignments) if (key[0] === id) assignments.set(key[1], after)
          if (reset) member = undefined
          if (image === undefined) for (const { after } of rows.members) member = after
        }
        if (image !== undefined) member = image.members.get(id)
        yield { offset, reset, member, assignments }
      }
    },
  }
}
