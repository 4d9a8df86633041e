import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import type { Trouble } from '../../src/problems/problem.ts'
import { Problems } from '../../src/problems/problems.ts'
import { Retry } from '../../src/problems/retry.ts'

function setUp() {
  const [clock, lines] = [manualClock(), [] as string[]]
  const line = (level: string) => (fields: { code?: string }) =>
    void lines.push(`${level} ${fields.code ?? '-'}`)
  const logger = { ...silentLogger, warn: line('warn'), info: line('info') }
  const problems = new Problems({ clock, logger })
  const codesAfter = async (ms: number) => {
    await clock.advance(ms)
    return problems.check().map(({ code }) => code)
  }
  return { clock, lines, problems, codesAfter, ports: { clock, logger, problems, random: () => 1 } }
}

t.test('a trouble is a problem from its bound until it ends, with one warning', async (t) => {
  const { clock, lines, problems, codesAfter } = setUp()
  let trouble: Trouble | undefined = { code: 'STORE_NO_LEADER', message: 'none', afterMs: 10_000 }
  problems.watch(() => [trouble])
  const sinceMs = clock.wallTime()
  t.same(await codesAfter(0), [])
  t.same(await codesAfter(9_999), [])
  t.same(await codesAfter(1), ['STORE_NO_LEADER'])
  t.strictSame(problems.check(), [{ code: 'STORE_NO_LEADER', sinceMs, message: 'none', details: {} }])
  trouble = undefined
  t.same(await codesAfter(0), [])
  t.same(lines, ['warn STORE_NO_LEADER', 'info -'])
})

t.test('work that advances is no problem, however long it takes', async (t) => {
  const { problems, codesAfter } = setUp()
  let progress = 0
  problems.watch(() => [{ code: 'STORE_INDEX_PENDING', message: '', afterMs: 30_000, progress }])
  for (; progress < 5; progress++) t.same(await codesAfter(29_000), [])
  t.same([await codesAfter(0), await codesAfter(30_000)], [[], ['STORE_INDEX_PENDING']])
  progress += 1
  t.same(await codesAfter(0), [])
})

t.test('the list has each subject once, and at most 100', async (t) => {
  const { problems } = setUp()
  const away = (nodeId: number): Trouble => ({
    code: 'STORE_VOTER_AWAY',
    message: 'x'.repeat(5_000),
    details: { nodeId },
  })
  const cancel = problems.watch(() => [away(1), away(1), away(2)])
  t.same(
    problems.check().map(({ details, message }) => [details['nodeId'], message.length]),
    [
      [1, 1_000],
      [2, 1_000],
    ],
  )
  cancel()
  problems.watch(() => Array.from({ length: 500 }, (_, id) => away(id)))
  t.equal(problems.check().length, 100)
})

const policy = {
  code: 'STORE_PURGE_INCOMPLETE',
  what: 'cannot purge',
  backoff: { minMs: 100, maxMs: 1_000 },
} as const

t.test('a loop backs off, reports itself after its bound, and is cleared by a success', async (t) => {
  const { clock, lines, problems, codesAfter, ports } = setUp()
  const retry = new Retry(ports, policy)
  const delays: number[] = []
  for (const until = clock.now() + 12_000; clock.now() < until; await codesAfter(delays.at(-1)!))
    delays.push(retry.failed(new Error('EIO')))
  t.same(delays.slice(0, 5), [200, 400, 800, 1_000, 1_000])
  t.match(problems.check(), [{ code: policy.code, message: 'cannot purge; retrying: EIO' }])
  t.same(lines, ['warn -', 'warn STORE_PURGE_INCOMPLETE'])
  retry.succeeded()
  t.same([await codesAfter(0), retry.failed(new Error('EIO'))], [[], 200])
})

t.test('an attempt that keeps running has succeeded only if the policy says so', async (t) => {
  const { codesAfter, ports } = setUp()
  new Retry(ports, { ...policy, afterMs: 0, steadyMs: 5_000 }).failed(new Error('EIO'))
  new Retry(ports, { ...policy, afterMs: 0, code: 'STORE_INDEX_FAILED' }).failed(new Error('EIO'))
  t.same(await codesAfter(0), ['STORE_PURGE_INCOMPLETE', 'STORE_INDEX_FAILED'])
  t.same(await codesAfter(10_000), ['STORE_INDEX_FAILED'])
})
