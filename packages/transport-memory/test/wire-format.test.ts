import { systemClock as clock, systemRandom as random } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import {
  type Api,
  handle,
  rpcClient,
  RpcError,
  type RpcServerOptions,
  serveRpc,
  type WireFormat,
  type WireHeader,
} from '@quorate/transport'
import t, { type Test } from 'tap'
import { memoryNetwork } from '../src/index.ts'

interface Header extends WireHeader {
  /** 0: no answer is wanted. */
  readonly correlationId: number
}

const text = { safeParse: (data: unknown) => ({ success: true, data: String(data) }) as const }
const apiOf = (key: number): Api<string, string> => ({
  key,
  name: `api ${key}`,
  versions: [{ request: text, response: text }],
})

/** In the manner of Kafka's: a header of numbers, answers in order, and the end of a connection that sends what has no header. */
const format: WireFormat<Header> = {
  isOrdered: true,
  openApis: (served, logIn) => [
    handle(apiOf(100), () =>
      served()
        .map(({ key }) => key)
        .join(),
    ),
    handle(apiOf(101), async (name, { peer }) => {
      await logIn?.({ mechanism: 'NAME', message: Buffer.from(name) }, peer)
      return 'welcome'
    }),
  ],
  readHeader([apiKey = 0, version = 0, correlationId]) {
    if (correlationId === undefined) throw new RpcError('RPC_INVALID_REQUEST', 'no header')
    return { apiKey, version, correlationId }
  },
  readBody: (frame) => Buffer.from(frame.subarray(3)).toString(),
  writeAnswer: (answer, { correlationId }) =>
    Buffer.from(correlationId === 0 ? '' : `${correlationId} ${String(answer)}`),
  writeRefusal: ({ code }, header) => header && Buffer.from(`${header.correlationId} ${code}`),
}

async function serve(t: Test, options: Partial<RpcServerOptions> & Pick<RpcServerOptions, 'handlers'>) {
  const transport = memoryNetwork().transport()
  const server = await serveRpc({ transport, address: 'other', format, ...options })
  t.teardown(() => server.close())
  const connect = async () => {
    const connection = await transport.connect('other')
    return async (header: readonly number[], body = ''): Promise<string> =>
      Buffer.from(await connection.request([Uint8Array.from(header), Buffer.from(body)])).toString()
  }
  return { transport, connect, ask: await connect() }
}

t.test('one handler is served in two formats, each with keys of its own', async (t) => {
  const greet = handle(apiOf(1), (name) => `hello ${name}`)
  const { transport, ask } = await serve(t, { handlers: [greet, handle(apiOf(18), () => 'mine')] })
  await using ours = await serveRpc({ transport, address: 'ours', handlers: [greet] })
  await using client = rpcClient({ transport, address: ours.address, clock, random })
  t.equal(await client.request(apiOf(1), 'you'), 'hello you')
  t.equal(await ask([1, 0, 7], 'you'), '7 hello you')
  t.equal(await ask([18, 0, 8]), '8 mine')
  t.equal(await ask([100, 0, 9]), '9 1,18,100,101')
  t.equal(await ask([1, 1, 10]), '10 RPC_UNSUPPORTED_VERSION')
  t.equal(await ask([1, 0, 0]), '', 'no answer is wanted')
  await t.rejects(ask([1]), { code: 'TRANSPORT_DISCONNECTED' })
})

t.test(
  'requests of one connection wait for each other in an ordered format, and those of another do not',
  async (t) => {
    const released = Promise.withResolvers<void>()
    const done: string[] = []
    const work = handle(apiOf(1), async (name) => {
      if (name === 'slow') await released.promise
      return String(done.push(name))
    })
    const { ask, connect } = await serve(t, { handlers: [work] })
    const answers = Promise.all([ask([1, 0, 1], 'slow'), ask([1, 0, 2], 'fast')])
    await (
      await connect()
    )([1, 0, 3], 'other')
    released.resolve()
    await answers
    t.same(done, ['other', 'slow', 'fast'])
  },
)

t.test('a handler that releases its connection lets the next request start, but not respond', async (t) => {
  const second = Promise.withResolvers<void>()
  const work = handle(apiOf(1), async (name, { release }) => {
    if (name === 'second') second.resolve()
    else release?.()
    if (name === 'first') await second.promise.then(afterOthers)
    return name
  })
  const { ask } = await serve(t, { handlers: [work] })
  const responses: string[] = []
  await Promise.all(['first', 'second'].map(async (name) => responses.push(await ask([1, 0, 1], name))))
  t.same(responses, ['1 first', '1 second'])
})

t.test('a refusal for overload does not overtake in an ordered format', async (t) => {
  const never = handle(apiOf(1), () => Promise.withResolvers<string>().promise)
  const { ask } = await serve(t, { handlers: [never], maxInFlightRequests: 1 })
  await Promise.all([1, 2].map((id) => t.rejects(ask([1, 0, id]), { code: 'TRANSPORT_DISCONNECTED' })))
})

t.test('only the APIs of the format are open before its login, which holds for one connection', async (t) => {
  const begin = () => async (message: Uint8Array) => ({
    message,
    principal: `User:${Buffer.from(message).toString()}`,
  })
  const { ask, connect } = await serve(t, {
    handlers: [handle(apiOf(18), (_, { principal }) => principal)],
    authentication: { mechanisms: [{ name: 'NAME', begin }] },
  })
  t.equal(await ask([18, 0, 1]), '1 RPC_NOT_AUTHENTICATED')
  await ask([101, 0, 2], 'alice')
  t.equal(await ask([18, 0, 3]), '3 User:alice')
  t.equal(await (await connect())([18, 0, 4]), '4 RPC_NOT_AUTHENTICATED')
})
