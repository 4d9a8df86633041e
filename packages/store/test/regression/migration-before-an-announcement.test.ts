import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { migration, table } from '../../src/index.ts'
import type { Folded } from '../../src/node/replica/folded.ts'
import { MigrationRunner } from '../../src/node/schema/migration-runner.ts'
import { announcementOf, recordedSchemaId } from '../../src/protocol/announcements.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'

const before = { id: z.string(), visits: z.string() }
const migrations = [migration(before, ({ id, visits }) => ({ id, visits: Number(visits) }))]
const users = table(1, { id: z.string(), visits: z.int() }, { key: 'id', migrations })
const older = engineOf({ users: table(1, before, { key: 'id' }) })
const newer = engineOf({ users })

/** Node 1 leads with the migration, which node 2 has announced too. `third` has announced nothing. */
function leaderBeside(
  third: { readonly id: number; readonly isVoter: boolean; readonly directoryId?: string },
  recorded: string | undefined,
) {
  const clock = manualClock()
  const members = [{ id: 1, isVoter: true }, { id: 2, isVoter: true }, third]
  const memberSchemas = new Map([[2, announcementOf(newer)]])
  if (recorded !== undefined) memberSchemas.set(recordedSchemaId, recorded)
  let folded: Folded = { state: newer.empty, last: { id: 0, now: 0 }, memberSchemas }
  const ordering: Any = { nodeId: 1, members: { view: () => ({ members }), list: async () => members } }
  const options = { engine: newer, ordering, clock, logger: silentLogger, commandTimeoutMs: 4_000 }
  const runner = new MigrationRunner(
    options,
    () => folded,
    async () => undefined,
  )
  const commands: string[] = []
  const executor: Any = {
    run: async ({ command }: Any) => (commands.push(command), { kind: 'answered' }),
  }
  runner.leadership(1, executor)
  return {
    runner,
    members,
    announce: (outline: string): void => {
      folded = { ...folded, memberSchemas: new Map([...memberSchemas, [third.id, outline]]) }
    },
    /** Lets time pass. @returns whether the leader has started the migration */
    hasMigrated: async (): Promise<boolean> => {
      await clock.advance(15_000)
      return commands.includes('.migrate')
    },
  }
}

const directoryId = 'disk'
const writtenByOlder = older.schema.update(undefined, older.empty, true)

for (const isVoter of [true, false]) {
  const role = isVoter ? 'a voter' : 'an observer'

  t.test(`a migration waits for ${role} that has announced no definition yet`, async (t) => {
    const { runner, announce, hasMigrated } = leaderBeside({ id: 3, isVoter, directoryId }, writtenByOlder)
    t.equal(await hasMigrated(), false)
    t.match(runner.trouble, { code: 'STORE_UPGRADE_PENDING', details: { table: 'users' } })
    announce(announcementOf(older))
    t.equal(await hasMigrated(), false)
    announce(announcementOf(newer))
    t.equal(await hasMigrated(), true)
  })

  t.test(`${role} without an announcement blocks a migration only while it is a member`, async (t) => {
    const { members, hasMigrated } = leaderBeside({ id: 3, isVoter, directoryId }, writtenByOlder)
    t.equal(await hasMigrated(), false)
    members.pop()
    t.equal(await hasMigrated(), true)
  })
}

t.test('a new store whose definition has migrations does not wait for announcements', async (t) => {
  const third = { id: 3, isVoter: true, directoryId }
  t.equal(await leaderBeside(third, undefined).hasMigrated(), true)
  const writtenByNewer = newer.schema.update(undefined, newer.empty, true)
  t.equal(await leaderBeside(third, writtenByNewer).hasMigrated(), true, 'also after a write to another part')
})

t.test('a migration that has begun continues beside a member that has joined since', async (t) => {
  const begun = newer.schema.update(writtenByOlder, newer.migrated(newer.empty), true)
  t.equal(await leaderBeside({ id: 3, isVoter: true, directoryId }, begun).hasMigrated(), true)
})

t.test('a voter that has never reached a leader cannot be removed, and blocks nothing', async (t) => {
  t.equal(await leaderBeside({ id: 3, isVoter: true }, writtenByOlder).hasMigrated(), true)
})
