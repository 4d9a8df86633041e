import { silentLogger as logger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { connectStore, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { idsOf, range, sizable } from '../support/notes.ts'

t.test('a client that stops at the newest event downloads one small page', async (t) => {
  const network = memoryNetwork()
  const options = { peers: { 1: 'n1' }, logger, commandTimeoutMs: 60_000 }
  const place = { id: 1, path: t.testdir(), transport: network.transport('n1') }
  await using store = await openStore(sizable, { ...options, ...place, history: 'permanent' })
  await store.execute.say({ count: 300, bytes: 350 })
  const inner = network.transport('client')
  let bytes = 0
  const connect = async (address: string, more: Any) => {
    const connection = await inner.connect(address, more)
    const request = connection.request.bind(connection)
    connection.request = async (...frame) => {
      const response = await request(...frame)
      bytes += response.length
      return response
    }
    return connection
  }
  await using client = connectStore(sizable, {
    ...options,
    transport: { connect, listen: inner.listen.bind(inner) },
  })
  t.same(await idsOf(client.events({ backwards: true }), 1), [299])
  t.ok(bytes < 20_000, `${bytes} bytes`)
  t.same(await idsOf(client.events({ backwards: true })), range(300).toReversed())
})
