import t from 'tap'
import { MessageLink, RequestingEnd } from '../../src/index.ts'

t.test("a broken connection's error gives the reason, without a login", async (t) => {
  const ignore = () => undefined
  const link = new MessageLink({ remoteAddress: 'node', send: ignore, end: ignore }, { maxFrameBytes: 10 })
  const connection = new RequestingEnd(link, 1)
  link.connect(connection)
  const request = connection.request(new Uint8Array(1))
  link.fail(new Error('nats://app:secret@nats.example:4222 is a slow consumer'))
  const message = 'the connection to node was closed: nats://(hidden)@nats.example:4222 is a slow consumer'
  await t.rejects(request, { code: 'TRANSPORT_DISCONNECTED', message })
})
