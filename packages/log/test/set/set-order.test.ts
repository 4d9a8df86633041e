import { cpSync } from 'node:fs'
import { seededRandom } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { createLogSet, type Log, type LogSet, openLogSet, type SetTailOptions } from '../../src/index.ts'

const event = (text: string) => [{ payload: Buffer.from(text) }]

async function openSet(path: string, names: readonly string[]): Promise<{ set: LogSet; logs: Log[] }> {
  await createLogSet({ path })
  const set = await openLogSet({ path })
  for (const name of names) await set.create(name)
  return { set, logs: await Promise.all(names.map((name) => set.open(name))) }
}

async function read(set: LogSet, options: SetTailOptions = { until: set.position }): Promise<string[]> {
  return Array.fromAsync(set.tail(options), ({ batch }) => Buffer.from(batch.payload).toString())
}

t.test(
  'the tail yields batches in call order, also after a crash and after space was reclaimed',
  async (t: Test) => {
    const directory = t.testdir()
    const { set, logs } = await openSet(`${directory}/set`, ['a', 'b', 'c', 'gone'])
    const gone = logs.pop()!
    await gone.append([{ payload: Buffer.alloc(500_000) }])
    await gone.close()
    await set.delete('gone')
    const random = seededRandom(1)
    const called: string[] = []
    const next = () => event(called[called.push(`${called.length}`) - 1]!)
    for (let round = 0; round < 5; round++) {
      const calls = Array.from({ length: 40 }, () => {
        const [first, second] = logs.toSorted(() => random() - 0.5) as [Log, Log]
        if (random() < 0.6) return first.append([...next(), ...next()])
        return set.append([first, second].map((log) => ({ log, batches: next() })))
      })
      await Promise.all(calls)
    }
    t.strictSame(await read(set), called)

    cpSync(`${directory}/set`, `${directory}/crashed`, { recursive: true })
    await using crashed = await openLogSet({ path: `${directory}/crashed` })
    t.strictSame(await read(crashed), called)
    await set.compact()
    t.strictSame(await read(set), called)
    await set.close()
  },
)

t.test('a replacement follows the appends that were called before it', async (t) => {
  const { set, logs } = await openSet(t.testdir(), ['a', 'b'])
  const [a, b] = logs as [Log, Log]
  await b.append(event('old'))
  const [old] = await b.read(0)
  await Promise.all([a.append(event('first')), b.replace([{ ...old!, payload: Buffer.from('second') }])])
  t.strictSame(await read(set), ['first', 'second'])
  await set.close()
})

t.test('a tail ends at `until`, even if that batch was deleted or truncated', async (t) => {
  const { set, logs } = await openSet(t.testdir(), ['x', 'y'])
  const [x, y] = logs as [Log, Log]
  t.strictSame(await read(set), [])
  for (const text of ['1', '2', '3']) await x.append(event(text))
  await y.append(event('4'))
  await y.close()
  await set.delete('y')
  t.strictSame(await read(set), ['1', '2', '3'])
  await x.truncate(2)
  t.strictSame(await read(set), ['1', '2'])
  t.strictSame(await read(set, { after: 0, until: 1 }), ['1'])
  t.strictSame(await read(set, { after: 2, until: 2 }), [])

  const waiting = read(set, { after: set.position, until: set.position + 1 })
  await x.append([...event('5'), ...event('6')])
  t.strictSame(await waiting, ['5'], 'it waits for a later position')
  await set.close()
})
