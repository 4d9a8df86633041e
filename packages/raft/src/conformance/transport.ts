import assert from 'node:assert/strict'
import type { NodeId, RaftRequest, RaftResponse } from '../messages.ts'
import { DeliveryError, type DeliveryFailure, type RaftTransport } from '../ports.ts'
import { flaggedPairs, messagePairs } from './messages.ts'

/** The transports of two connected nodes. */
export interface RaftTransportUnderTest {
  /** The transport of node 1. */
  readonly first: RaftTransport
  /** The transport of node 2. */
  readonly second: RaftTransport
  /** A node that neither of the two can reach. */
  readonly stranger: NodeId
  /** Ends the process of node 2, so that pending and new requests to it fail. */
  readonly stopSecond?: () => void | Promise<void>
  /**
   * Advances time until `promise` settles, and settles as it does. For networks under virtual time.
   * @default returns `promise`
   */
  readonly settle?: <Value>(promise: Promise<Value>) => Promise<Value>
  /** Called after the scenario, whether it passed or failed. */
  readonly teardown: () => void | Promise<void>
}

/** Options of {@link raftTransportConformance}. */
export interface RaftTransportConformanceOptions {
  /** Registers a test with the runner. It fails if the function rejects. */
  readonly test: (name: string, run: () => Promise<void>) => unknown
  /** Creates new transports. It is called once per scenario. */
  readonly create: () => RaftTransportUnderTest | Promise<RaftTransportUnderTest>
  /** The optional features that the transport supports. */
  readonly supports?: {
    /** `stopSecond` is provided, and causes failures reported as `disconnected` and `refused`. @default false */
    readonly refusal?: boolean
  }
}

interface Harness extends RaftTransportUnderTest {
  /** Sends from node 1 to node 2. */
  readonly ask: (request: RaftRequest, timeoutMs?: number) => Promise<RaftResponse>
}

interface Scenario {
  readonly name: string
  readonly needs?: 'refusal'
  run(harness: Harness): Promise<void>
}

const readIndex: RaftRequest = { type: 'read-index', clusterId: 'c', epoch: 3 }
const answered = (offset: number): RaftResponse => ({ type: 'read-index', epoch: 3, leaderId: 2, offset })

/** Asserts that `promise` rejects with a DeliveryError, for one of these reasons. */
async function fails(promise: Promise<unknown>, ...reasons: readonly DeliveryFailure[]): Promise<void> {
  await assert.rejects(promise, (error) => {
    assert.ok(error instanceof DeliveryError, `a DeliveryError, not ${String(error)}`)
    assert.ok(
      reasons.length === 0 || reasons.includes(error.reason),
      `${error.reason} is none of ${reasons.join()}`,
    )
    return true
  })
}

const scenarios: readonly Scenario[] = [
  ...[...messagePairs, ...flaggedPairs].map(({ name, flag, request, response }): Scenario => ({
    name: `${name} and its response arrive unchanged${flag === undefined ? '' : `, if the transport states ${flag}`}`,
    async run({ ask, first, second }) {
      if (flag !== undefined && first[flag] !== true) return
      let received: RaftRequest | undefined
      second.serve(async (asked) => {
        received = asked
        return response
      })
      assert.deepEqual(plain(await ask(request)), plain(response))
      assert.deepEqual(plain(received), plain(request))
    },
  })),
  {
    name: 'both nodes send and serve requests',
    async run({ ask, first, second, settle = (promise) => promise }) {
      first.serve(async () => answered(1))
      second.serve(async () => answered(2))
      const both = [ask(readIndex), settle(second.request(1, readIndex, { timeoutMs: 5_000 }))]
      assert.deepEqual(plain(await Promise.all(both)), plain([answered(2), answered(1)]))
    },
  },
  {
    name: 'each response reaches its own request, in any order',
    async run({ ask, second }) {
      const waiting: (() => void)[] = []
      second.serve((request) => {
        const { promise, resolve } = Promise.withResolvers<RaftResponse>()
        waiting.push(() => resolve(answered(request.epoch)))
        if (waiting.length === 20) for (const answer of waiting.toReversed()) answer()
        return promise
      })
      const epochs = Array.from({ length: 20 }, (_, index) => index + 1)
      const answers = await Promise.all(epochs.map((epoch) => ask({ ...readIndex, epoch })))
      assert.deepEqual(
        answers.map((answer) => answer.type === 'read-index' && answer.offset),
        epochs,
      )
    },
  },
  {
    name: 'a request without a response fails with a timeout',
    async run({ ask, second }) {
      second.serve(() => new Promise(() => undefined))
      await fails(ask(readIndex, 50), 'timeout')
    },
  },
  {
    name: 'a late response is dropped, and the next request is served',
    async run({ ask, second }) {
      const late = Promise.withResolvers<RaftResponse>()
      let calls = 0
      second.serve(async () => {
        calls += 1
        return calls === 1 ? late.promise : answered(calls)
      })
      await fails(ask(readIndex, 50), 'timeout')
      late.resolve(answered(1))
      assert.deepEqual(plain(await ask(readIndex)), plain(answered(2)))
    },
  },
  {
    name: 'requests are not served before a handler is registered or after it is removed',
    async run({ ask, second }) {
      await fails(ask(readIndex, 50))
      let calls = 0
      const stop = second.serve(async () => {
        calls += 1
        return answered(1)
      })
      await ask(readIndex)
      stop()
      stop()
      await fails(ask(readIndex, 50))
      assert.equal(calls, 1)
    },
  },
  {
    name: 'a new handler replaces the old one, and survives the removal of the old one',
    async run({ ask, second }) {
      const stop = second.serve(async () => answered(1))
      second.serve(async () => answered(2))
      stop()
      assert.deepEqual(plain(await ask(readIndex)), plain(answered(2)))
    },
  },
  {
    name: 'a request to an unreachable node fails with a DeliveryError',
    async run({ first, stranger, settle = (promise) => promise }) {
      await fails(settle(first.request(stranger, readIndex, { timeoutMs: 50 })))
    },
  },
  {
    name: 'a stopped process fails pending requests as disconnected, and refuses new ones',
    needs: 'refusal',
    async run({ ask, second, stopSecond }) {
      const called = Promise.withResolvers<void>()
      second.serve(() => {
        called.resolve()
        return new Promise(() => undefined)
      })
      const waiting = fails(ask(readIndex, 5_000), 'disconnected')
      await called.promise
      await stopSecond?.()
      await waiting
      await fails(ask(readIndex, 5_000), 'refused')
    },
  },
]

/** Normalizes byte views, so that only their contents are compared. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return { bytes: [...value] }
  if (Array.isArray(value)) return value.map(plain)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, plain(field)]))
}

/**
 * Registers one test for each rule of `RaftTransport`. The port allows loss, delay and duplication, but the tests need a
 * network without them.
 *
 * @returns the names of the scenarios that were skipped because they need an unsupported feature
 */
export function raftTransportConformance({
  test,
  create,
  supports = {},
}: RaftTransportConformanceOptions): readonly string[] {
  const leftOut: string[] = []
  for (const scenario of scenarios) {
    if (scenario.needs !== undefined && supports[scenario.needs] !== true) {
      leftOut.push(scenario.name)
      continue
    }
    test(scenario.name, async () => {
      const underTest = await create()
      const { first, settle = (promise) => promise } = underTest
      const ask: Harness['ask'] = (request, timeoutMs = 5_000) =>
        settle(first.request(2, request, { timeoutMs }))
      try {
        await scenario.run({ ...underTest, ask })
      } finally {
        await underTest.teardown()
      }
    })
  }
  return leftOut
}
