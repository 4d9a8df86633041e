// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { eventually } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { command, connectStore, openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { range, sizable } from '../../support/notes.ts'

const definition = { ...sizable, count: command({ notes: sizable.notes }, {}, (tx) => tx.notes.size) }

/** A client that knows all three voters, and whose only peer has stopped. */
async function withoutPeer(t: Test) {
  const path = t.testdir()
  const network = memoryNetwork()
  /** By host, what its requests and their responses wait for. */
  const delays: Record<string, (address: string) => unknown> = {}
  const transportOf = (host: string): Any => {
    const inner = network.transport(host)
    const connect = async (address: string, options: Any) => {
      const connection = await inner.connect(address, options)
      const request = connection.request.bind(connection)
      connection.request = async (...args) => {
        await delays[host]?.(address)
        const response = await request(...args)
        await delays[host]?.(address)
        return response
      }
      return connection
    }
    return { connect, listen: inner.listen.bind(inner) }
  }
  const open = async (id: number, name = `${id}`, peers: Any = { 1: 'n1', 2: 'n2', 3: 'n3' }) => {
    const place = { id, peers, path: `${path}/${name}`, transport: transportOf(`n${id}`) }
    const store = await openStore(definition, { ...place, history: 'permanent', logger: silentLogger })
    t.teardown(() => store.close())
    return store
  }
  const [peer] = await Promise.all([open(1), open(2), open(3)])
  await peer.execute.put({ id: 0, text: '' })
  const options = { transport: transportOf('client'), logger: silentLogger }
  const client = connectStore(definition, { peers: ['n1'], ...options })
  t.teardown(() => client.close())
  await client.execute.put({ id: 0, text: '' })
  await peer.close()
  await client.execute.say({ from: 0, bytes: 1 })
  const returned = () =>
    eventually('only the peer is asked', async () => {
      const asked = new Set<string>()
      delays['client'] = (address) => asked.add(address)
      await client.read.count({})
      return asked.size === 1 && asked.has('n1')
    })
  return { client, open, delays, returned }
}

t.test('reads return to a distant peer without going back', async (t) => {
  const { client, open, delays, returned } = await withoutPeer(t)
  const read = () => client.read.count({})
  await eventually('a voter responds', read)
  const counts: number[] = []
  delays['n1'] = () => sleep(150)
  await open(1)
  // The peer becomes ready during these five seconds, and stays several writes behind.
  for (const id of range(200)) {
    await client.execute.put({ id, text: '' })
    counts.push(await read())
    await sleep(25)
  }
  t.same(
    counts,
    counts.toSorted((a, b) => a - b),
  )
  await returned()
})

t.test('a read in flight during the return is not newer than the next', async (t) => {
  const { client, open, delays, returned } = await withoutPeer(t)
  const read = () => client.read.count({})
  await eventually('a voter responds', read)
  const request = Promise.withResolvers<void>()
  delays['client'] = (address) => address !== 'n1' && request.promise
  const slow = read()
  await open(1)
  await returned()
  const replication = Promise.withResolvers<void>()
  delays['n1'] = () => replication.promise
  for (const id of [1, 2]) await client.execute.put({ id, text: '' })
  request.resolve()
  t.equal(await slow, await read())
  replication.resolve()
})

t.test("a pause does not move a client to another store at its peer's address", async (t) => {
  const { client, open, delays } = await withoutPeer(t)
  await eventually('a voter responds', () => client.read.count({}))
  const other = await open(1, 'other', { 1: 'n1' })
  await other.barrier()
  for (const _ of range(8)) await client.read.count({}).then(() => sleep(200))
  const pause = sleep(2_500)
  delays['client'] = (address) => address !== 'n1' && pause
  await client.read.count({})
  await client.execute.put({ id: 1, text: '' })
  t.equal(other.image.notes.size, 0)
})
