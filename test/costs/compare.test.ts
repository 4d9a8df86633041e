import t from 'tap'
import { regressionsOf } from './compare.ts'
import type { Costs, Run, Setting } from './costs.ts'
import { drawSettings } from './draw-settings.ts'

const settings = drawSettings('example', 1, 40)
const usual = {
  ms: 1_000,
  requests: 8,
  bytes: 0,
  clientRequests: 0,
  clientBytes: 0,
  records: 0,
  calls: 1,
  elections: 0,
  signals: {},
}

function runs(costs: (setting: Setting) => Partial<Costs> | false = () => false): Run[] {
  return settings.map((setting) => ({
    program: 'example',
    setting,
    steps: { commit: { ...usual, ...costs(setting) } },
  }))
}

const failed = (run: Run): Run => ({ ...run, steps: {}, failure: 'no leader' })
const found = (head: readonly Run[], release = runs()): string => regressionsOf(release, head).join('\n')

t.test('a count may grow by 25%, plus one round trip or two requests', async (t) => {
  t.equal(found(runs(({ roundTripMs }) => ({ ms: 1_250 + roundTripMs, requests: 12 }))), '')
  t.match(found(runs(({ roundTripMs }) => ({ ms: 1_251 + roundTripMs }))), 'commit: ms 1000 ->')
  t.match(found(runs(() => ({ requests: 13 }))), 'commit: requests 8 -> 13')
  t.match(found(runs(() => ({ calls: 2, elections: 1 }))), /calls 1 -> 2.*\n.*elections 0 -> 1/)
})

t.test('a regression in a band of settings is reported, and a single outlier is not', async (t) => {
  const slow = { ms: 60_000 }
  t.match(
    found(runs(({ roundTripMs }) => roundTripMs > 135 && roundTripMs < 180 && slow)),
    'with roundTripMs',
  )
  t.match(found(runs(({ bytes }) => bytes > 10_000 && slow)), 'with bytes')
  t.match(found(runs(({ pauseMs }) => pauseMs > 8_600 && slow)), 'with pauseMs')
  t.equal(found(runs((setting) => setting === settings[0] && slow)), '')
})

t.test('a warning is new if the release never has it, or lacks it in a band', async (t) => {
  const warns = { signals: { STORE_VOTER_AWAY: 1 } }
  const once = runs((setting) => setting === settings[0] && warns)
  const always = runs(() => warns)
  t.match(found(once), 'STORE_VOTER_AWAY')
  t.match(found(always, once), 'STORE_VOTER_AWAY')
  t.equal(found(once, always), '')
})

t.test('a failure of the head is reported, even if the release fails too', async (t) => {
  const head = runs().with(0, failed(runs()[0]!))
  t.match(found(head), /fails at 1 of 40 settings.*no leader/)
  t.match(found(head, runs().map(failed)), 'fails at 1 of 40 settings')
  t.equal(found(runs(), runs().map(failed)), '')
})

t.test('an expected cost allows only its own count and amount', async (t) => {
  const expected = [{ step: 'commit', count: 'calls', extra: 3 } as const]
  const withCosts = (costs: Partial<Costs>) =>
    regressionsOf(
      runs(),
      runs(() => costs),
      expected,
    )
  t.same(withCosts({ calls: 4 }), [])
  t.equal(withCosts({ calls: 5, elections: 1 }).length, 2)
})
