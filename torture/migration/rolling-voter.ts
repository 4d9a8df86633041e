/** One voter of the rolling upgrade. */
import { openStore, type Store } from '@quorate/store'
import { next, previous } from './rolling-definitions.ts'
import type { VoterTask } from './voters.ts'

/** The number of rows that were filled in, and the acknowledged age of each row that was written since. */
export interface Expected {
  readonly rows: number
  readonly ages: readonly (readonly [id: number, age: number | null])[]
}

/** The response to `'status'`. */
export interface Status {
  readonly isLeader: boolean
  readonly offset: number
  readonly isMigrated: boolean
}

const { version, ...options } = JSON.parse(process.argv[2] ?? '') as VoterTask
const store = await (version === 1 ? openStore(previous, options) : openStore(next, options))
process.on('SIGTERM', () => void store.close().then(() => process.exit()))
process.on(
  'message',
  (request: 'status' | Expected) => void respond(request).then((response) => process.send?.(response)),
)
await caughtUp()
process.send?.('open')

async function caughtUp(): Promise<void> {
  while ((await store.barrier().catch(() => undefined)) === undefined);
}

/** To an {@link Expected}, it responds with the number of rows that are missing, wrong or superfluous. */
async function respond(request: 'status' | Expected): Promise<Status | number> {
  if (request === 'status') {
    const { offset, members, image } = store
    // Until its migration is complete, a table is held by another class.
    const isMigrated = version === 2 && image.users.constructor.name === 'RowMap'
    return { isLeader: members.view().leaderId === options.id, offset, isMigrated }
  }
  await caughtUp()
  const { users } = (store as Store<typeof next>).image
  const ages = new Map(request.ages)
  for (let id = 0; id < request.rows; id++) if (!ages.has(id)) ages.set(id, id % 100)
  let [wrong, found] = [0, 0]
  for (const [id, age] of ages) {
    const row = users.get(id)
    if (row !== undefined) found += 1
    if (age === null ? row !== undefined : row?.age !== age || row.fullName !== `user ${id}`) wrong += 1
  }
  return wrong + users.size - found
}
