import assert from 'node:assert/strict'
import { noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes } = world.setting
  const { voters, connect } = await openQuorum(world, notes(world))
  const [leader] = voters
  await atOnce(50, (id) => leader.execute.put(noteOf(id, bytes)))

  const client = connect()
  const changes = client.changes({ tables: ['rows'] })[Symbol.asyncIterator]()
  await world.step('changes() loads 50 rows', async () =>
    assert.equal((await changes.next()).value.rows.rows.length, 50),
  )
  await world.step('it follows 10 changes', () =>
    oneByOne(10, async (id) => {
      const [{ value }] = await Promise.all([changes.next(), leader.execute.put(noteOf(50 + id, bytes))])
      assert.equal(value.rows.rows[0].key, 50 + id)
    }),
  )
  await world.step('it waits for 10 s', () =>
    Promise.all([changes.next(), world.sleep(10_000).then(() => leader.execute.put(noteOf(0)))]),
  )
  await changes.return?.()
}
