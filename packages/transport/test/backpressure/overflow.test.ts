import { silentLogger } from '@quorate/base'
import t from 'tap'
import {
  AnsweringEnd,
  handle,
  MessageLink,
  RequestingEnd,
  type RequestHandler,
  rpcClient,
  serveRpc,
  systemClock,
  type Transport,
} from '../../src/index.ts'
import { echo } from '../callbacks/pipes.ts'

t.test('a server warns when small responses fill the queue of a link', async (t) => {
  let handler: RequestHandler
  let queuedBytes = 0
  const close = () => Promise.resolve()
  const transport: Transport = {
    async listen(address, given) {
      handler = given
      return { address, close, drain: close, [Symbol.asyncDispose]: close }
    },
    async connect(remoteAddress) {
      const linkTo = (other: () => MessageLink): MessageLink =>
        new MessageLink(
          {
            remoteAddress,
            send: (message) => queueMicrotask(() => other().arrived(message)),
            queuedBytes: () => (other() === near ? queuedBytes : 0),
            end: () => queueMicrotask(() => [near, far].forEach((link) => link.closed())),
          },
          { maxFrameBytes: 1_000, maxWriteQueueBytes: 1_000 },
        )
      const near: MessageLink = linkTo(() => far)
      const far: MessageLink = linkTo(() => near)
      const connection = new RequestingEnd(near, 10)
      near.connect(connection)
      far.connect(new AnsweringEnd(far, handler))
      return connection
    },
  }
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  const place = { transport, address: 'server' }
  await using _server = await serveRpc({ ...place, logger, handlers: [handle(echo, (text) => text)] })
  await using client = rpcClient({ ...place, clock: systemClock, random: () => 0.5 })
  t.equal(await client.request(echo, 'fits'), 'fits')
  queuedBytes = 1_000
  await t.rejects(client.request(echo, 'small'), { code: 'TRANSPORT_DISCONNECTED' })
  t.same(warnings, ['a connection was closed because its send queue is full'])
})
