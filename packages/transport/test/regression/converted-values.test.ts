/// <reference lib="esnext.temporal" />
import { isDeepStrictEqual } from 'node:util'
import { runInNewContext } from 'node:vm'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { loggerOf, record } from '../../../base/test/support/recorder.ts'
import { defineApi, handle, isOutcomeUnknown, RpcError, type RpcErrorDetails } from '../../src/index.ts'
import { MAX_DEPTH } from '../../src/rpc/message-pack-guard.ts'
import { served } from '../callbacks/pipes.ts'

const anything = defineApi({
  key: 1,
  name: 'Any',
  versions: [{ request: z.unknown(), response: z.unknown() }],
})

async function serve(t: Test, handler: (body: unknown) => unknown) {
  const write = record()
  const { connect } = await served(t, { handlers: [handle(anything, handler)], logger: loggerOf(write) })
  const logged = (): string[] => write.calls.flatMap(([{ err }]) => err?.message ?? [])
  return { request: connect({}, anything), logged }
}

function nested(depth: number, innermost: unknown): unknown {
  return depth === 0 ? innermost : [nested(depth - 1, innermost)]
}

class Order {
  id = 1
}
class Orders extends Array<Order> {}
const cycle: Record<string, unknown> = {}
cycle['self'] = cycle

/** Each value, and what the message says after its path. */
const refused: readonly (readonly [unknown, string])[] = [
  [new Order(), ': Order cannot'],
  [Object.create({ id: 1 }), ': an object that inherits from another cannot'],
  [new Orders(), ': a subclass of Array cannot'],
  [Temporal.Instant.fromEpochMilliseconds(0), ': Instant cannot'],
  [new Date(0), ': Date cannot'],
  [new URL('https://example.com'), ': URL cannot'],
  [new URLSearchParams('a=1'), ': URLSearchParams cannot'],
  [new Map([[1, 2]]), ': Map cannot'],
  [runInNewContext('new Map()'), ': Map cannot'],
  [new Set([1]), ': Set cannot'],
  [new Error('no'), ': Error cannot'],
  [/a/, ': RegExp cannot'],
  [new Float16Array(1), ': Float16Array cannot'],
  [new Uint8ClampedArray(1), ': Uint8ClampedArray cannot'],
  [new ArrayBuffer(1), ': ArrayBuffer cannot'],
  [new DataView(new ArrayBuffer(1)), ': DataView cannot'],
  [Object(1), ': Number cannot'],
  [Promise.resolve(), ': Promise cannot'],
  [[1].values(), ': an iterator cannot'],
  [{ [Symbol.iterator]: () => [1].values() }, ': an iterable object cannot'],
  [() => 1, ': a function cannot'],
  [Symbol('a'), ': a symbol cannot'],
  [{ toJSON: () => 1 }, '.toJSON: a function cannot'],
  [Object.assign([], { 1: 'b' }), '[0]: a hole in an array cannot'],
  [JSON.parse('{"__proto__":1}'), `: '__proto__' is not allowed`],
  [2n ** 64n, ': a bigint of more than 64 bits'],
  [-(2n ** 63n) - 1n, ': a bigint of more than 64 bits'],
  [cycle, `${'.self'.repeat(MAX_DEPTH - 2)}: it is nested deeper than 32 levels, or contains itself`],
]

t.test('a request that would arrive as something else is not sent', async (t) => {
  const handler = record()
  const { request } = await serve(t, handler)
  for (const [value, problem] of refused)
    await t.rejects(request({ items: [0, value] }), {
      code: 'RPC_INVALID_REQUEST',
      message: `the request cannot be encoded: body.items[1]${problem}`,
    })
  t.equal(handler.calls.length, 0)
})

t.test(
  'such a response is logged, and the caller learns that its request may have been executed',
  async (t) => {
    const { request, logged } = await serve(t, (index) => ({ items: [0, refused[index as number]![0]] }))
    for (const [index, [, problem]] of refused.entries()) {
      const error = await request(index).catch((thrown: unknown) => thrown)
      const message = `the response cannot be encoded: body.items[1]${problem}`
      t.match(error, { code: 'RPC_INVALID_RESPONSE', message })
      t.ok(isOutcomeUnknown(error))
      t.match(logged()[index], message)
    }
  },
)

t.test('an error arrives without those of its details that cannot be sent', async (t) => {
  let details: unknown
  const { request, logged } = await serve(t, () => {
    throw new RpcError('BUSY', 'later', details as RpcErrorDetails, { retriable: true, throttleTimeMs: 5 })
  })
  async function arrives(given: unknown, expected: RpcErrorDetails): Promise<void> {
    details = given
    const error = (await request(null).catch((thrown: unknown) => thrown)) as RpcError
    t.strictSame(
      [error.code, error.message, error.retriable, error.throttleTimeMs, error.details],
      ['BUSY', 'later', true, 5, expected],
    )
  }
  for (const [index, [value, problem]] of refused.entries()) {
    await arrives({ leaderId: 2, items: [0, value] }, { leaderId: 2 })
    t.match(logged()[index], `details.items[1]${problem}`)
  }
  await arrives(new Order(), { id: 1 })
  const get = (): never => {
    throw new Error('unreadable')
  }
  await arrives(Object.defineProperty({ id: 1 }, 'lazy', { enumerable: true, get }), { id: 1 })
  for (const other of [null, [1], 'text', new Uint8Array(1)]) await arrives(other, {})
  await arrives({ ids: new Uint8Array(1_000_000).values().toArray() }, {})
})

t.test('plain data arrives, also without a prototype or from another realm', async (t) => {
  const { request } = await serve(t, (body) => body)
  const data = { constructor: 'a', toJSON: 'b', list: [undefined, null, NaN, 2n ** 64n - 1n, -(2n ** 63n)] }
  t.strictSame(await request(data), data)
  t.strictSame(await request(Object.assign(Object.create(null), data)), data)

  const foreign = runInNewContext('({ a: [1, { bytes: new Uint8Array([1, 2, 3]).subarray(1) }] })')
  const { bytes } = foreign.a[1]
  const { a } = (await request(foreign)) as { a: [number, { bytes: Uint8Array }] }
  t.strictSame([a[0], a[1].bytes instanceof Uint8Array, Array.from(a[1].bytes)], [1, true, [2, 3]])
  t.equal(foreign.a[1].bytes, bytes, "the caller's value is unchanged")
})

t.test('the sender refuses exactly the nesting that the receiver would', async (t) => {
  const { request } = await serve(t, (body) => body)
  for (const innermost of [1, []]) {
    const deepest = nested(MAX_DEPTH - 1, innermost)
    t.strictSame(await request(deepest), deepest)
    await t.rejects(request([deepest]), { message: /^the request cannot be encoded.*nested deeper/ })
  }
})

t.test(
  'a string of any length keeps a leading byte order mark, beside every other kind of value',
  async (t) => {
    const { request } = await serve(t, (body) => body)
    const others = [
      null,
      undefined,
      true,
      -1,
      200,
      2 ** 20,
      0.5,
      2n ** 60n,
      '',
      'é'.repeat(20),
      Buffer.from('ab'),
      [],
      {},
    ]
    const many = Object.fromEntries(Array.from({ length: 20 }, (_, index) => [index, Array(20).fill(index)]))
    for (const length of [0, 61, 62, 300, 10_000]) {
      const text = '\uFEFF' + 'a'.repeat(length)
      const body = { others, text, [text]: [text], many }
      t.ok(
        isDeepStrictEqual(await request(body), {
          ...((await request({ others, many })) as object),
          text,
          [text]: [text],
        }),
        `${length}`,
      )
    }
  },
)
