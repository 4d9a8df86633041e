import { spawnSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { codeOf } from '../../support/cluster.ts'
import { deploy, ids } from './deployment.ts'
import { dayMs } from './events/definition.ts'
import { keepReadModel } from './events/read-model.ts'
import { heavyCalls } from './heavy-calls.ts'

const timeout = 240_000

t.test('elections, restarts and kills give no error, and each event once', { timeout }, async (t) => {
  await using stack = new AsyncDisposableStack()
  const root = t.testdir()
  const deployment = await deploy(root, stack, { keepEventsMs: dayMs })
  const work = () => deployment.disturb(6, 1)
  const { increments, errors, events } = await keepReadModel(root, deployment, {
    kills: 3,
    pauseMs: 20,
    work,
  })
  t.strictSame([increments > 0, errors, events], [true, {}, increments])
})

t.test('no input or result ends a server with a heap of 500 MiB', { timeout }, async (t) => {
  await using stack = new AsyncDisposableStack()
  const { client, servers } = await deploy(t.testdir(), stack, { execArgv: ['--max-old-space-size=500'] })
  for (const [name, outcome, call] of heavyCalls(client)) t.equal(await codeOf(call()), outcome, name)
  t.ok(ids.every((id) => servers.get(id)!.isOpen))
})

const skip = spawnSync('prlimit', ['--version']).status !== 0 && 'needs prlimit'

t.test('a failed write on all servers loses nothing at their restart', { timeout, skip }, async (t) => {
  await using stack = new AsyncDisposableStack()
  const { underWrites, servers, healed } = await deploy(t.testdir(), stack)
  await underWrites(async () => {
    await sleep(1_000)
    for (const { pid } of servers.values()) spawnSync('prlimit', ['--pid', `${pid}`, '--fsize=2000:'])
    await until(() => ids.filter((id) => !servers.get(id)!.isOpen).length >= 2, { timeoutMs: 30_000 })
    await Promise.all(ids.map((id) => servers.get(id)!.restart()))
    await healed()
  }, 20)
  t.strictSame((await underWrites(() => sleep(500))).errors, {})
})
