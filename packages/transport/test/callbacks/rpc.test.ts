import t from 'tap'
import {
  fail,
  failure,
  hang,
  loggerOf,
  record,
  recordPort,
  reject,
  typesOf,
} from '../../../base/test/support/recorder.ts'
import { defineApi, handle, RpcError } from '../../src/index.ts'
import { echo, served } from './pipes.ts'

const internal = { code: 'RPC_INTERNAL' }
const need = { operation: 'read', resourceType: 'text', resourceName: 'a' }

t.test('an API handler gets each request once, with its context, and its calls overlap', async (t) => {
  const handler = record(async (text) => {
    await handler.called(2)
    return text.toUpperCase()
  })
  const request = (await served(t, { handlers: [handle(echo, handler)] })).connect()
  t.strictSame(await Promise.all([request('a'), request('b')]), ['A', 'B'])
  t.strictSame([handler.arities, handler.mostAtOnce], [[2], 2])
  t.strictSame(
    handler.calls.map(([text]) => text),
    ['a', 'b'],
  )
  const { version, principal, peer, signal } = handler.calls[0]![1]
  t.strictSame(
    [version, principal, peer.remoteAddress, signal.aborted],
    [0, 'User:ANONYMOUS', 'client', false],
  )
})

t.test("a handler's RpcError reaches the caller, and any other error is logged", async (t) => {
  const overloaded = () => Promise.reject(new RpcError('RPC_OVERLOADED', 'busy'))
  for (const [handler, error, logged] of [
    [overloaded, { code: 'RPC_OVERLOADED' }, []],
    [fail, internal, [failure]],
    [reject, internal, [failure]],
  ] as const) {
    const write = record()
    const { connect } = await served(t, { handlers: [handle(echo, handler)], logger: loggerOf(write) })
    await t.rejects(connect()('a'), error)
    t.strictSame(
      write.calls.flatMap(([{ err }]) => err ?? []),
      logged,
    )
  }
})

t.test('a logger gets fields and a message, and its exceptions are ignored', async (t) => {
  const write = record(fail)
  const { connect } = await served(t, { handlers: [handle(echo, fail)], logger: loggerOf(write) })
  await t.rejects(connect()('a'), internal)
  t.strictSame(typesOf(write), ['object, string'])
})

t.test('needs is called once for each request, and isAllowed once for each need', async (t) => {
  const needs = record((resourceName) => [{ ...need, resourceName }])
  const isAllowed = record(() => true)
  const { connect } = await served(t, { authorization: { needs: new Map([[echo.key, needs]]), isAllowed } })
  const request = connect()
  await request('a')
  await request('a')
  const access = { principal: 'User:ANONYMOUS', remoteAddress: 'client', api: 'Echo', ...need }
  t.strictSame(needs.calls, [['a'], ['a']])
  t.strictSame(isAllowed.calls, [[access], [access]])
})

t.test('an exception or a promise from needs or isAllowed keeps a request from its handler', async (t) => {
  const handler = record()
  for (const [needs, isAllowed, error] of [
    [fail, () => true, internal],
    [hang, () => true, internal],
    [() => [need], fail, internal],
    [() => [need], async () => true, { code: 'RPC_NOT_AUTHORIZED' }],
  ] as const) {
    const authorization = { needs: new Map([[echo.key, needs]]), isAllowed }
    const { connect } = await served(t, { handlers: [handle(echo, handler)], authorization })
    await t.rejects(connect()('a'), error)
  }
  t.strictSame(handler.calls, [])
})

t.test('a schema gets each body that arrives, and a check also its path and a list of flaws', async (t) => {
  const safeParse = record((data) => ({ success: true, data }))
  const check = record((given) => given)
  const api = defineApi({ ...echo, versions: [{ request: { safeParse }, response: check }] })
  const { connect } = await served(t, { handlers: [handle(api, () => 'response')] })
  await connect({}, api)('request')
  t.strictSame(safeParse.calls, [['request']])
  t.strictSame([check.arities, check.calls.map(([given]) => given)], [[3], ['response']])
})

t.test('a codec writes and reads each body once, and an exception from read refuses it', async (t) => {
  const codec = {
    byteLength: record(() => 1),
    pieces: record(),
    write: record((body, into, at) => (into[at] = body)),
    read: record(([byte]) => (byte === 0 ? fail() : byte)),
  }
  const api = defineApi<number, number>({ ...echo, versions: [{ request: codec, response: codec }] })
  const request = (await served(t, { handlers: [handle(api, (byte) => byte - 1)] })).connect({}, api)
  t.equal(await request(7), 6)
  t.strictSame([codec.byteLength.arities, codec.pieces.arities, codec.write.arities], [[1], [1], [3]])
  t.strictSame(
    codec.write.calls.map(([body]) => body),
    [7, 6],
  )
  t.strictSame(codec.read.calls, [[Uint8Array.of(7)], [Uint8Array.of(6)]])
  await t.rejects(request(0), { code: 'RPC_INVALID_REQUEST' })
  await t.rejects(request(1), { code: 'RPC_INVALID_RESPONSE' })
})

t.test(
  'a transport, a clock and a wire format get the arguments that their interfaces declare',
  async (t) => {
    const { clock, transport, connect } = await served(t)
    const timers = recordPort(clock)
    await connect({ clock: timers.port })('a')
    t.has(transport.most, { listen: 3, connect: 2 })
    t.has(timers.most, { now: 0, setTimer: 2 })

    const format = recordPort({
      openApis: () => [],
      readHeader: () => ({ apiKey: echo.key, version: 0 }),
      readBody: (frame: Uint8Array) => (frame.length > 0 ? 'text' : undefined),
      writeAnswer: () => Uint8Array.of(1),
      writeRefusal: () => Uint8Array.of(0),
    })
    const raw = await (await served(t, { format: format.port })).transport.port.connect('server')
    await raw.request(Uint8Array.of(1))
    await raw.request(Uint8Array.of())
    t.strictSame(format.most, { openApis: 2, readHeader: 2, readBody: 4, writeAnswer: 3, writeRefusal: 2 })
  },
)

t.test('a client calls random without arguments for its backoff', async (t) => {
  const random = record(() => 0.5)
  const { connect } = await served(t)
  await t.rejects(connect({ random, transport: { listen: reject, connect: reject } })('a'))
  t.strictSame(random.arities, [0])
})
