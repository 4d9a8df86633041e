import assert from 'node:assert/strict'
import { length, noteOf, notes } from '../setup/notes.ts'
import { openQuorum } from '../setup/quorum.ts'
import { atOnce, oneByOne } from '../setup/repeat.ts'
import type { World } from '../world.ts'

export async function run(world: World): Promise<void> {
  const { bytes, pauseMs } = world.setting
  const { voters, connect } = await openQuorum(world, notes(world), { history: 'permanent' })
  const [leader] = voters
  await atOnce(100, () => leader.execute.append(noteOf(0, 1_000)))
  await atOnce(20, () => leader.execute.append(noteOf(1, 1_000)))

  let client = connect()
  const load = async (id: number, expected: number): Promise<void> =>
    assert.equal((await client.load(length, { id })).state, expected)
  async function reconnect(peer?: 2): Promise<void> {
    await world.close(client)
    client = connect(peer)
    await client.execute.get({ id: -1 })
  }
  await world.step('a short-lived client connects and loads 100 KB', () => load(0, 100_000))
  await reconnect()
  await world.step('the first load of a connected client, of 100 KB', () => load(0, 100_000))
  await world.sleep(pauseMs)
  await world.step('100 KB of events, after a quiet time', async () =>
    assert.equal((await Array.fromAsync(client.events({ tags: ['note:0'] }))).length, 100),
  )
  await reconnect()
  await world.step('the first 50 loads at once, of 20 KB', () => atOnce(50, () => load(1, 20_000)))

  const events = client.subscribe({ types: ['Noted'] })[Symbol.asyncIterator]()
  await world.step('a subscription reads 120 past events', () => oneByOne(120, () => events.next()))
  await world.step('it follows 10 events', () =>
    oneByOne(10, async (id) => {
      const [{ value }] = await Promise.all([events.next(), leader.execute.append(noteOf(id, bytes))])
      assert.equal(value.data.id, id)
    }),
  )
  await events.return?.()

  await reconnect(2)
  await world.step('100 KB of events backwards, at a follower', async () =>
    assert.equal((await Array.fromAsync(client.events({ tags: ['note:0'], backwards: true }))).length, 101),
  )
}
