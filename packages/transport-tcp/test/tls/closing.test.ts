// Virtual time.
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { tcp } from '../../src/index.ts'

const authority = await makeAuthority()
const credentials = await authority.issue({ name: 'server' })

t.test('closing a listener does not wait for a stalled handshake', async (t) => {
  const transport = tcp({ tls: { credentials }, handshakeTimeoutMs: 600_000 })
  const listener = await transport.listen('127.0.0.1:0', async (frame) => frame)
  const silent = connect(Number(listener.address.split(':')[1]), '127.0.0.1')
  t.teardown(() => silent.destroy())
  await once(silent, 'connect')
  // Sockets are accepted in order, so the listener then has the silent one.
  await using connection = await transport.connect(listener.address)
  await connection.request(new Uint8Array(1))

  const closed = Promise.all([listener.close(), once(silent.resume(), 'close')]).then(() => 'closed')
  t.equal(await Promise.race([closed, sleep(1_000, 'still open')]), 'closed')
})
