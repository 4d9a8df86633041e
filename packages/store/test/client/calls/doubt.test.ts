import { readFileSync } from 'node:fs'
import { errorCode } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { Caller } from '../../../src/client/calls/caller.ts'
import { StoreError, type StoreErrorCode } from '../../../src/errors.ts'
import { encodeRejection } from '../../../src/protocol/history/rejection.ts'
import { Answer, type Failure, type Recipient, type Reply } from '../../../src/protocol/reply.ts'

const reference = readFileSync(
  new URL('../../../../../docs/reference/errors/store.md', import.meta.url),
  'utf8',
)
const codesWith = (done: string): string[] =>
  Array.from(
    reference.matchAll(new RegExp(`^\\| \`(\\w+)\` +\\|[^|]+\\| ${done} +\\|`, 'gm')),
    ([, code]) => code!,
  )
const notDone = codesWith('No')

const failed = (code: string): Failure => ({ kind: 'failed', code, message: '' })
const rejected = (code: string): Reply =>
  new Answer(encodeRejection(new StoreError(code as StoreErrorCode, '')), 0)

/** The first attempt goes to term 2, and the second gets the error. */
interface Retry {
  readonly first?: 'lost' | 'in flight' | 'refused'
  readonly term?: number
  /** Absent on a node. */
  readonly storeChanges?: number
}

function outcomeOf(reply: Reply, { first = 'lost', term = 3, storeChanges }: Retry): Promise<unknown> {
  const clock = manualClock()
  const attempts: Recipient[] = []
  const caller = new Caller({
    clock,
    random: () => 0,
    timeoutMs: 1_000,
    offset: () => 0,
    send: (_leaderId, _request, attempt) => void attempts.push(attempt),
    ...(storeChanges !== undefined && { storeChanges: () => (attempts.length > 0 ? storeChanges : 0) }),
  })
  caller.leadership({ term: 2, leaderId: 1, isOwn: false })
  const called = caller.call('pay', new Uint8Array(), () => 'done').catch(errorCode)
  if (first === 'lost') attempts[0]!.reject(new Error('lost'))
  if (first === 'refused') attempts[0]!.resolve(reply.kind === 'failed' ? reply : { kind: 'not-leader' })
  caller.leadership({ term, leaderId: 2, isOwn: false })
  attempts[1]!.resolve(reply)
  return called
}

/** Those of `codes` that end as an unknown outcome. */
async function unknownAmong(
  codes: string[],
  replyOf: (code: string) => Reply,
  retry: Retry,
): Promise<string[]> {
  const outcomes = await Promise.all(codes.map((code) => outcomeOf(replyOf(code), retry)))
  return codes.filter((_, index) => outcomes[index] === 'STORE_OUTCOME_UNKNOWN')
}

const ofAnyNode = ['STORE_INPUT_TOO_LARGE', 'STORE_NOT_AUTHORIZED']
const rules: readonly (readonly [string, Retry, string[]])[] = [
  ['no error of another store settles a lost attempt', { storeChanges: 1 }, notDone],
  [
    'no error of another store settles an attempt in flight',
    { storeChanges: 1, first: 'in flight' },
    notDone,
  ],
  ['no error of an earlier leader settles a lost attempt', { term: 1 }, notDone],
  ["the errors of a later leader settle a node's attempt", {}, ofAnyNode],
  ["the errors of the same leader settle a node's attempt", { term: 2 }, ofAnyNode],
  ["the source of a move settles no client's attempt", { storeChanges: 0 }, [...ofAnyNode, 'STORE_MOVED']],
  ['every error stands if no attempt is in doubt', { first: 'refused', term: 1, storeChanges: 1 }, []],
]
for (const [rule, retry, unknown] of rules)
  t.test(rule, async (t) => {
    for (const replyOf of [failed, rejected]) t.same(await unknownAmong(notDone, replyOf, retry), unknown)
  })

t.test("no error of the caller's own node settles a lost attempt", async (t) => {
  t.same(await unknownAmong(notDone, (code) => ({ ...failed(code), isUnsent: true }), {}), notDone)
})

t.test('an error that means "done" always stands', async (t) => {
  const done = codesWith('Yes')
  t.ok(done.length > 0)
  t.same(await unknownAmong(done, failed, { storeChanges: 1 }), [])
})
