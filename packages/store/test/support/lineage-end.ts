import { silentLogger } from '@quorate/base'
import { until } from '@quorate/testkit'
import type { Test } from 'tap'
import { openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { lineageOf, write } from './archive-copies.ts'
import { archived, archiving, MemoryBucket } from './archiving.ts'
import { people } from './people.ts'

/** A backend on which the offsets of a store jump. Each function gets a directory, and returns the options that name a store. */
export interface JumpingBackend {
  /** The nodes before the jump. */
  readonly before: (root: string) => readonly object[]
  /** Recovers, advances or fails over the closed store. */
  readonly jump: (root: string) => Promise<object>
  /** Copies the closed store. */
  readonly copy?: (root: string) => Promise<object>
}

/**
 * Archives the row `shared`. A copy then archives `ofCopy`, the store writes `unarchived` while its bucket is away, and its offsets jump.
 */
export async function endLineage(
  t: Test,
  { before, jump, copy }: JumpingBackend,
  unarchived: readonly string[],
  ofCopy: readonly string[] = [],
) {
  const { root, bucket, restore } = archiving(t)
  const open = (where: object): Promise<Any> =>
    openStore(people, {
      logger: silentLogger,
      commandTimeoutMs: 60_000,
      archive: { bucket },
      ...where,
    } as Any)
  const run = async (places: readonly object[], users: readonly string[], isAway = false) => {
    const archive = { bucket: isAway ? Object.assign(new MemoryBucket(), { isAway }) : bucket }
    const stores = await Promise.all(places.map((where) => open({ ...where, archive })))
    const [store] = stores
    for (const user of users) await write(store, user)
    if (!isAway) await archived(store)
    const point = { lineage: await lineageOf(store), offset: store.offset as number }
    await Promise.all(stores.map((each) => each.close()))
    return point
  }
  const { lineage, offset: shared } = await run(before(root), ['shared'])
  if (ofCopy.length > 0) await run([await copy!(root)], ofCopy)
  const { offset: reached } = await run(before(root), unarchived, true)
  const time = new Date()
  await using store = await open(await jump(root))
  await write(store, 'later')
  await until(async () => ![lineage, undefined].includes(await lineageOf(store)))
  await archived(store)
  /** The users in a restore, by default of the old lineage, and its warnings. */
  const restored = async (source: object) => {
    const warnings: object[] = []
    const warn = ({ code, heir, reached }: Any) => void warnings.push({ code, heir, reached })
    await using target = await restore({ lineage, ...source }, { logger: { ...silentLogger, warn } })
    return [Array.from(target.image.profiles, ({ user }: Any) => user).join(), ...warnings]
  }
  const warning = { code: 'STORE_ARCHIVE_GAP', heir: await lineageOf(store), reached }
  return { shared, time, warning, restored }
}

const refusalOf = ({ code, ...jump }: { readonly code: string }, offset: number) => ({
  code,
  message: /pass that offset as `until`/,
  details: { ...jump, offset },
})

export async function checkUnarchivedWrites(t: Test, backend: JumpingBackend) {
  const { shared, time, warning, restored } = await endLineage(t, backend, ['own'])
  for (const source of [{ until: time }, {}]) await t.rejects(restored(source), refusalOf(warning, shared))
  t.same(await restored({ until: shared }), ['shared'])
  t.same(await restored({ lineage: warning.heir }), ['later,own,shared'])
}

export async function checkUnrecordedFork(t: Test, backend: JumpingBackend) {
  const { shared, time, warning, restored } = await endLineage(t, backend, ['own'], ['copy 1', 'copy 2'])
  t.same(await restored({ until: warning.reached }), ['copy 1,shared', warning])
  await t.rejects(restored({ until: time }), refusalOf(warning, warning.reached + 1))
  t.same(await restored({ until: shared }), ['shared'])
  t.same(
    await restored({ until: warning.reached + 1 }),
    ['copy 1,copy 2,shared'],
    'only the copy had this offset',
  )
}
