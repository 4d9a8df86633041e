import t from 'tap'
import { openService, sessionTimeoutMs } from './support/service.ts'

t.test('one instance leads; when its term ends, the next does', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  const order: string[] = []
  const lead = async (name: string, instance: typeof one): Promise<void> => {
    for await (const { signal } of instance.lead('scheduler')) {
      t.equal(signal.aborted, false)
      order.push(name)
      if (order.length >= 4) return
    }
  }
  const leading = [lead('one', one), lead('two', two)]
  await service.clock.settle(Promise.race(leading))
  t.same(order.slice(0, 4), ['one', 'two', 'one', 'two'])
  await one.close()
  await two.close()
  await Promise.all(leading)
})

t.test('closing the cluster ends the loop of the instance that leads', async (t) => {
  await using service = await openService()
  const cluster = await service.join()
  let terms = 0
  for await (const { signal } of cluster.lead('scheduler')) {
    terms += 1
    await cluster.close()
    t.equal(signal.aborted, true)
  }
  t.equal(terms, 1)
})

t.test('the signal of an isolated leader aborts, and another leads after it', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  const stop = new AbortController()
  let wasTold = false
  const first = (async () => {
    for await (const { signal } of one.lead('scheduler', { signal: stop.signal })) {
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
      wasTold = true
    }
  })()
  await service.clock.advance(0)
  const leading = two.lead('scheduler')[Symbol.asyncIterator]().next()
  one.isCutOff = true
  await service.clock.settle(leading, 2 * sessionTimeoutMs)
  t.equal(wasTold, true)
  stop.abort()
  await first
})
