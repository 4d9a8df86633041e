import t from 'tap'
import type { Hold } from '../src/locks/hold.ts'
import { openService, sessionTimeoutMs } from './support/service.ts'

t.test("a lock is one caller's at a time, in the order they came, on whichever instance", async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  const order: string[] = []
  let [inside, most] = [0, 0]
  const { promise: begun, resolve: begin } = Promise.withResolvers<void>()
  const work = (name: string) => async () => {
    order.push(name)
    most = Math.max(most, (inside += 1))
    await begun
    inside -= 1
  }
  const calls: Promise<void>[] = []
  for (const [instance, name] of [
    [one, 'a'],
    [two, 'b'],
    [one, 'c'],
  ] as const) {
    calls.push(instance.lock('x', work(name)))
    await service.clock.advance(0)
  }
  begin()
  await service.clock.settle(Promise.all(calls))
  t.same(order, ['a', 'b', 'c'])
  t.equal(most, 1)
})

t.test('tokens grow from holder to holder', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  const tokens: number[] = []
  const note = ({ token }: Hold): void => void tokens.push(token)
  for (const instance of [one, two, one]) await service.clock.settle(instance.lock('x', note))
  t.same(
    tokens,
    [...new Set(tokens)].toSorted((a, b) => a - b),
  )
  t.equal(tokens.length, 3)
})

t.test('what the work answers and throws comes out, and the lock is free again', async (t) => {
  await using service = await openService()
  const one = await service.join()
  t.equal(await service.clock.settle(one.lock('x', () => 7)), 7)
  await t.rejects(service.clock.settle(one.lock('x', () => Promise.reject(new Error('mine')))), {
    message: 'mine',
  })
  t.equal(await service.clock.settle(one.lock('x', () => 8, { wait: false })), 8)
})

t.test('a caller that does not wait learns that the lock is held', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  const { promise: ending, resolve: end } = Promise.withResolvers<void>()
  const held = one.lock('x', () => ending)
  await service.clock.advance(0)
  await t.rejects(service.clock.settle(two.lock('x', () => 1, { wait: false })), {
    code: 'COORDINATION_LOCK_HELD',
  })
  end()
  await service.clock.settle(held)
  t.equal(await service.clock.settle(two.lock('x', () => 1, { wait: false })), 1)
})

t.test('a caller that cancels leaves the queue', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  const { promise: ending, resolve: end } = Promise.withResolvers<void>()
  const held = one.lock('x', () => ending)
  await service.clock.advance(0)
  const giveUp = new AbortController()
  const waiting = two.lock('x', () => 1, { signal: giveUp.signal })
  await service.clock.advance(0)
  t.match([...one.queues()], [{ name: 'lock/x', holders: [{}], waiting: [{}] }])
  giveUp.abort(new Error('enough'))
  await t.rejects(waiting, { message: 'enough' })
  await service.clock.advance(0)
  t.same([...one.queues()][0]?.waiting, [])
  end()
  await service.clock.settle(held)
})

t.test('a lock taken again inside itself is refused, and free to others afterwards', async (t) => {
  await using service = await openService()
  const one = await service.join()
  const nested = one.lock('x', () => one.lock('y', () => one.lock('x', () => 1)))
  await t.rejects(service.clock.settle(nested), { code: 'COORDINATION_LOCK_NESTED' })
  t.equal(await service.clock.settle(one.lock('x', () => 1, { wait: false })), 1)
})

t.test('readers share a lock, a writer holds it alone, and no caller overtakes', async (t) => {
  await using service = await openService()
  const one = await service.join()
  const log: string[] = []
  const work = (name: string) => async () => {
    log.push(`+${name}`)
    await service.clock.advance(10)
    log.push(`-${name}`)
  }
  const calls = ['r1', 'r2', 'w', 'r3', 'r4'].map((name) =>
    one.lock('x', work(name), { shared: name.startsWith('r') }),
  )
  await service.clock.settle(Promise.all(calls))
  t.same(log.slice(0, 2).toSorted(), ['+r1', '+r2'])
  t.same(log.slice(4, 6), ['+w', '-w'])
  t.same(log.slice(6, 8).toSorted(), ['+r3', '+r4'])
})

t.test('a semaphore admits up to its limit', async (t) => {
  await using service = await openService()
  const instances = [await service.join(), await service.join()]
  let [inside, most] = [0, 0]
  const call = async (): Promise<void> => {
    most = Math.max(most, (inside += 1))
    await service.clock.advance(1)
    inside -= 1
  }
  await service.clock.settle(
    Promise.all(Array.from({ length: 20 }, (_, i) => instances[i % 2]!.semaphore('api', 5, call))),
  )
  t.equal(most, 5)
})

t.test(
  'an isolated instance stops while it still holds its lock, and another takes over later',
  async (t) => {
    await using service = await openService()
    const { clock } = service
    const [one, two] = [await service.join(), await service.join()]
    const { promise: ending, resolve: end } = Promise.withResolvers<void>()
    let stoppedAt = Infinity
    const first = one.lock('x', async ({ signal }) => {
      signal.addEventListener('abort', () => (stoppedAt = clock.now()))
      await ending
    })
    await clock.advance(0)
    let begunAt = Infinity
    const second = two.lock('x', () => void (begunAt = clock.now()))
    await clock.advance(1)
    one.isCutOff = true
    const cutAt = clock.now()
    await clock.advance(2 * sessionTimeoutMs)
    t.ok(stoppedAt <= cutAt + 0.7 * sessionTimeoutMs, 'by its own clock')
    t.ok(begunAt >= stoppedAt + 400, `stopped at ${stoppedAt}, begun at ${begunAt}`)
    t.ok(begunAt <= cutAt + sessionTimeoutMs + 1_000, 'a dead holder does not hold indefinitely')
    await second
    end()
    await first
  },
)

t.test('aborted is true at once after a pause, before any timer has fired', async (t) => {
  await using service = await openService()
  const one = await service.join()
  const { promise: ending, resolve: end } = Promise.withResolvers<void>()
  const { promise: holding, resolve: hold } = Promise.withResolvers<Hold>()
  const held = one.lock('x', (given) => {
    hold(given)
    return ending
  })
  const { signal } = await service.clock.settle(holding)
  t.equal(signal.aborted, false)
  one.isCutOff = true
  let seen: boolean | undefined
  // Set before the session's own timer, and due at the same time.
  service.clock.setTimer(0.7 * sessionTimeoutMs, () => (seen = signal.aborted))
  await service.clock.advance(0.7 * sessionTimeoutMs)
  t.equal(seen, true)
  t.throws(() => signal.throwIfAborted(), { code: 'COORDINATION_SESSION_LOST' })
  end()
  await held
})

t.test('a waiter without a majority is rejected in bounded time, and may retry', async (t) => {
  await using service = await openService()
  const one = await service.join()
  one.isCutOff = true
  const waiting = one.lock('x', () => 1)
  await t.rejects(service.clock.settle(waiting, 2 * sessionTimeoutMs), { code: 'COORDINATION_UNREACHABLE' })
  one.isCutOff = false
  t.equal(await service.clock.settle(one.lock('x', () => 1)), 1)
})

t.test('names that are none are refused before anything is done', async (t) => {
  await using service = await openService()
  const one = await service.join()
  for (const name of ['', 'x'.repeat(513), '\ud800', 7 as unknown as string])
    await t.rejects(
      one.lock(name, () => 1),
      { code: 'COORDINATION_NAME_INVALID' },
    )
  await t.rejects(
    one.semaphore('x', 0, () => 1),
    TypeError,
  )
})

t.test('closing aborts running work and rejects waiters', async (t) => {
  await using service = await openService()
  const one = await service.join()
  let reason: unknown
  const { promise: ending, resolve: end } = Promise.withResolvers<void>()
  const held = one.lock('x', async ({ signal }) => {
    signal.addEventListener('abort', () => {
      reason = signal.reason
      end()
    })
    await ending
  })
  await service.clock.advance(0)
  const waiting = one.lock('x', () => 1)
  waiting.catch(() => undefined)
  await service.clock.advance(0)
  await one.close()
  await held
  t.match(reason, { code: 'COORDINATION_CLOSED' })
  await t.rejects(waiting, { code: 'COORDINATION_CLOSED' })
  await t.rejects(
    one.lock('x', () => 1),
    { code: 'COORDINATION_CLOSED' },
  )
})
