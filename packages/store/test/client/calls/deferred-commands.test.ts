import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { Forwarder } from '../../../src/client/calls/forwarder.ts'
import { decodeRequests, encodeReplies, held } from '../../../src/protocol/messages/command-messages.ts'
import { Answer } from '../../../src/protocol/reply.ts'

const session = { id: 1, bornAt: 0 }

/** A forwarder whose requests the test responds to: with a result of some bytes for each command, or `undefined` for pending. It lists a number as its negative. */
function setUp() {
  const clock = manualClock()
  const asked: number[][] = []
  const responses: ((response: Uint8Array) => void)[] = []
  const ask = (_: number, bundle: Uint8Array): Promise<Uint8Array> => {
    asked.push(decodeRequests(bundle).map(({ sequence, isNumber }) => (isNumber ? -sequence : sequence)))
    return new Promise((resolve) => responses.push(resolve))
  }
  const forwarder = new Forwarder(ask, undefined, undefined, clock)
  const send = async (sequences: readonly number[], bytes = 0): Promise<void> => {
    const request = { term: 1, session, acknowledged: 0, command: 'c', input: new Uint8Array(bytes) }
    for (const sequence of sequences)
      forwarder.forward(1, { ...request, sequence }, { resolve() {}, reject() {} })
    await clock.advance(1)
  }
  const respond = async (
    request: number,
    results: readonly (number | 'held' | undefined)[],
  ): Promise<void> => {
    const replies = results.map((bytes) =>
      bytes === 'held'
        ? held
        : bytes === undefined
          ? ({ kind: 'pending' } as const)
          : new Answer(new Uint8Array(bytes), 0),
    )
    responses[request]!(encodeReplies(replies))
    await clock.advance(1)
  }
  return { clock, forwarder, asked, send, respond }
}

t.test(
  'a deferred command is sent again only when earlier results arrive, with the request for the rest',
  async (t) => {
    const { clock, asked, send, respond } = setUp()
    await send([0, 1])
    await send([2])
    await respond(1, [undefined])
    await send([3])
    await respond(2, [10])
    await clock.advance(60_000)
    t.same(asked, [[0, 1], [2], [3]])
    await respond(0, [10_000, undefined])
    t.same(asked.at(-1), [1, 2])
  },
)

t.test('a large input waits for the last of those results, but not for a slow command', async (t) => {
  for (const isSlow of [false, true]) {
    const { clock, asked, send, respond } = setUp()
    await send([0, 1])
    await send([2], 100_000)
    await respond(1, [undefined])
    await respond(0, [10_000, undefined])
    t.same(asked.at(-1), [1])
    await (isSlow ? clock.advance(300) : respond(2, [10_000]))
    t.same(asked.at(-1), [2])
  }
})

t.test(
  'without any other request, a deferred command is repeated ever more rarely, until the close',
  async (t) => {
    const { clock, forwarder, asked, send, respond } = setUp()
    await send([0])
    for (const [request, waitMs] of [250, 500, 1_000].entries()) {
      await respond(request, [undefined])
      await clock.advance(waitMs - 10)
      t.equal(asked.length, request + 1)
      await clock.advance(20)
    }
    await respond(3, [undefined])
    forwarder.close()
    await clock.advance(60_000)
    t.equal(asked.length, 4)
  },
)

t.test('a held command is asked for by number, and sent whole at once if the leader lacks it', async (t) => {
  const { asked, send, respond } = setUp()
  await send([1, 2])
  await send([3], 100_000)
  await respond(1, ['held'])
  await respond(0, [10_000, 'held'])
  await respond(2, ['held', undefined])
  t.same(asked, [[1, 2], [3], [-2, -3], [-2, 3]])
})

t.test('a returned command is sent again at once if the last results have overtaken it', async (t) => {
  const { asked, send, respond } = setUp()
  await send([0])
  await send([1])
  await respond(0, [10_000])
  await respond(1, [undefined])
  t.same(asked, [[0], [1], [1]])
})

t.test('inputs of megabytes are not uploaded between two slow responses', async (t) => {
  const { clock, asked, send, respond } = setUp()
  await send([0, 1, 2])
  await send([3], 4_000_000)
  await respond(1, [undefined])
  await respond(0, [10_000, undefined, undefined])
  await clock.advance(800)
  t.same(asked, [[0, 1, 2], [3], [1, 2]])
})
