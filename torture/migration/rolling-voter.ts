/** One voter of the rolling upgrade. */
import { openStore, type Store } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { next, previous } from './rolling-definitions.ts'
import type { VoterTask } from './voters.ts'

/** The number of rows that were filled in, and the acknowledged age of each row that was written since. */
interface Expected {
  readonly rows: number
  readonly ages: readonly (readonly [id: number, age: number | null])[]
}

/** The role and the progress of a voter. */
export interface Status {
  readonly isLeader: boolean
  readonly offset: number
  readonly isMigrated: boolean
}

const { version, ...options } = readTask() as VoterTask
const store = await (version === 1 ? openStore(previous, options) : openStore(next, options))
process.on('SIGTERM', () => void store.close().then(() => process.exit()))

const operations = { status, countWrong }

/** What a voter can be asked to do. */
export type Operations = typeof operations

await caughtUp()
serve(operations)

async function caughtUp(): Promise<void> {
  while ((await store.barrier().catch(() => undefined)) === undefined);
}

async function status(): Promise<Status> {
  const { offset, members, image } = store
  // Until its migration is complete, a table is held by another class.
  const isMigrated = version === 2 && image.users.constructor.name === 'RowMap'
  return { isLeader: members.view().leaderId === options.id, offset, isMigrated }
}

/** @returns the number of rows that are missing, wrong or superfluous */
async function countWrong(expected: Expected): Promise<number> {
  await caughtUp()
  const { users } = (store as Store<typeof next>).image
  const ages = new Map(expected.ages)
  for (let id = 0; id < expected.rows; id++) if (!ages.has(id)) ages.set(id, id % 100)
  let [wrong, found] = [0, 0]
  for (const [id, age] of ages) {
    const row = users.get(id)
    if (row !== undefined) found += 1
    if (age === null ? row !== undefined : row?.age !== age || row.fullName !== `user ${id}`) wrong += 1
  }
  return wrong + users.size - found
}
