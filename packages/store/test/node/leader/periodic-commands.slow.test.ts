// Virtual time.
import { type Clock, type Logger, silentLogger, sleep, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { again, command, openStore, refuse, type Store } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { threeNodes } from '../../support/three-nodes.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { collect } from '../metrics/collect.ts'

const code = 'STORE_PERIODIC_COMMAND_FAILED'

/** The real clock, until a test moves it ahead. */
function skippingClock(): Clock & { skip(ms: number): void } {
  let skippedMs = 0
  return { ...systemClock, now: () => systemClock.now() + skippedMs, skip: (ms) => void (skippedMs += ms) }
}

/** A periodic command that throws, with another message each time, until it is repaired. */
function sweeper(every = 10) {
  const state = { runs: 0, isBroken: true }
  const run = (): void => {
    state.runs += 1
    if (state.isBroken) throw new Error(`bad row ${state.runs}`)
  }
  const ran = async (count: number): Promise<void> => {
    const { runs } = state
    await until(() => state.runs >= runs + count)
  }
  return { state, ran, sweep: command({}, {}, run, { every }) }
}

async function problemsOf(store: Store<Any>) {
  return (await store.status()).problems.filter((problem) => problem.code === code)
}

function recording(): Logger & { readonly lines: string[] } {
  const lines: string[] = []
  const log = (_: object, message: string): void => void lines.push(message)
  return { ...silentLogger, warn: log, error: log, lines }
}

async function open(t: Test, definition: Any, options: object = {}) {
  const clock = skippingClock()
  const store: Store<Any> = await openStore(definition, { path: t.testdir(), clock, ...options })
  return { clock, store }
}

t.test('each periodic command that keeps failing is a problem until one of its runs succeeds', async (t) => {
  const warnings = captureWarnings(t)
  const { metrics, totals } = collect()
  const first = sweeper()
  const second = sweeper()
  const opened = await open(t, { first: first.sweep, second: second.sweep }, { metrics })
  await using store = opened.store
  await Promise.all([first.ran(3), second.ran(3)])
  t.same(await problemsOf(store), [], 'not before the bound')
  opened.clock.skip(10_000)
  t.match(await problemsOf(store), [
    { details: { command: 'first' }, message: /first keeps failing with STORE_COMMAND_FAILED.*bad row/ },
    { details: { command: 'second' } },
  ])
  first.state.isBroken = false
  await first.ran(2)
  t.same(
    (await problemsOf(store)).map(({ details }) => details),
    [{ command: 'second' }],
  )
  t.equal(warnings.filter((warning) => warning.code === code).length, 2)
  t.ok(totals.store_failed_commands! >= 4)
})

t.test('failures with different messages do not flood the log', async (t) => {
  const logger = recording()
  const { sweep, ran } = sweeper(1)
  const opened = await open(t, { sweep }, { logger })
  await using store = opened.store
  await ran(20)
  opened.clock.skip(10_000)
  await store.status()
  await ran(20)
  await store.status()
  t.equal(logger.lines.length, 3)
  t.match(logger.lines, [/sweep threw/, /a periodic command failed/, /keeps failing/])
})

t.test('a command with a long period is a problem without a second run', async (t) => {
  const { sweep, ran, state } = sweeper(1_000)
  const opened = await open(t, { sweep }, { logger: silentLogger })
  await using store = opened.store
  await ran(1)
  await store.barrier()
  await sleep(systemClock, 50)
  opened.clock.skip(10_000)
  t.equal((await problemsOf(store)).length, 1)
  t.equal(state.runs, 1)
})

t.test('a refusal is not a failure', async (t) => {
  let runs = 0
  const { metrics, totals } = collect()
  const sweep = command({}, {}, () => (runs++, refuse('nothing-to-do')), { every: 10 })
  const opened = await open(t, { sweep }, { metrics })
  await using store = opened.store
  await until(() => runs > 3)
  opened.clock.skip(60_000)
  t.same(await problemsOf(store), [])
  t.notOk(totals.store_failed_commands)
})

t.test('a run that never ends is a problem, and so is an overload once it lasts', async (t) => {
  const { metrics, totals } = collect()
  let isEndless = true
  const hasBegun = Promise.withResolvers<void>()
  const run = () => {
    hasBegun.resolve()
    return isEndless ? again : undefined
  }
  const endless = command({}, {}, run, { every: 10 })
  const starved = command({}, {}, () => {}, { every: 50 })
  const opened = await open(t, { endless, starved }, { maxPendingCommands: 1, metrics, logger: silentLogger })
  await using store = opened.store
  const failsAgain = async (): Promise<void> => {
    const before = totals.store_failed_commands ?? 0
    await until(() => totals.store_failed_commands! > before)
  }
  // Until then, the node's own announcement may take the only place.
  await hasBegun.promise
  await failsAgain()
  opened.clock.skip(15_000)
  await failsAgain()
  t.same(await problemsOf(store), [])
  opened.clock.skip(120_000)
  await failsAgain()
  const messages = (await problemsOf(store)).map(({ message }) => message).toSorted()
  t.match(messages, [/endless does not end/, /starved keeps failing with STORE_OVERLOADED/])
  isEndless = false
  await until(async () => (await problemsOf(store)).length === 0)
})

t.test('leaders that take short turns report the command, each once and only while it leads', async (t) => {
  const { sweep, ran } = sweeper()
  const nodes = await threeNodes(t)
  await nodes.openAll({ sweep })
  let leaderId = 3
  const passOn = async (): Promise<void> => {
    leaderId = await nodes.node(leaderId).members.transferLeadership(leaderId === 3 ? 2 : 3)
    await ran(5)
  }
  await until(
    async () => {
      await passOn()
      await sleep(systemClock, 500)
      return (await problemsOf(nodes.node(leaderId))).length > 0
    },
    { timeoutMs: 30_000 },
  )
  for (let turn = 0; turn < 4; turn++) {
    await passOn()
    await problemsOf(nodes.node(leaderId))
    t.same(await problemsOf(nodes.node(5 - leaderId)), [])
  }
  t.equal(nodes.logged.filter((line) => line.code === code && line.id === leaderId).length, 1)
})
