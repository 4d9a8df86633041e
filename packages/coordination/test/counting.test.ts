import t from 'tap'
import { openService } from './support/service.ts'

t.test('a counter counts every call once, wherever it was made', async (t) => {
  await using service = await openService()
  const instances = [await service.join(), await service.join()]
  const counted = await Promise.all(
    Array.from({ length: 100 }, (_, i) => instances[i % 2]!.count('invoices')),
  )
  t.same(
    counted.toSorted((a, b) => a - b),
    Array.from({ length: 100 }, (_, i) => i + 1),
  )
  t.equal(await instances[0]!.count('invoices', -100), 0)
  await instances[0]!.count('invoices', Number.MAX_SAFE_INTEGER)
  await t.rejects(instances[0]!.count('invoices'), { code: 'COORDINATION_LIMIT_EXCEEDED' })
})

t.test('a barrier opens when enough callers arrive, and closes after them', async (t) => {
  await using service = await openService()
  const [one, two] = [await service.join(), await service.join()]
  const passed: string[] = []
  const pass = (name: string, instance: typeof one): Promise<void> =>
    instance.barrier('import', 2).then(() => void passed.push(name))
  const first = pass('first', one)
  await service.clock.advance(0)
  t.same(passed, [])
  const gaveUp = new AbortController()
  const impatient = one.barrier('other', 2, { signal: gaveUp.signal })
  gaveUp.abort()
  await t.rejects(impatient, { name: 'AbortError' })
  await service.clock.settle(Promise.all([first, pass('second', two)]))
  t.same(passed.toSorted(), ['first', 'second'])
  const third = pass('third', one)
  await service.clock.advance(0)
  t.equal(passed.length, 2, 'the next two wait for each other')
  await service.clock.settle(Promise.all([third, pass('fourth', two)]))
})
