import { setImmediate } from 'node:timers/promises'
import { Level } from 'level'
import t from 'tap'
import type { Test } from 'tap'
import { createLog, openLog } from '../../src/index.ts'
import type { Log, LogDatabase } from '../../src/index.ts'

const names = ['a', 'b', 'c', 'd', 'e', 'f']
const native = Level.prototype as unknown as { _batch: (...given: unknown[]) => Promise<void> }
const append = (log: Log, text = 'x') => log.append([{ payload: Buffer.from(text) }])

/** Two logs each are in the root, in a sublevel and in a nested sublevel. */
async function setUp(t: Test) {
  const root = new Level(t.testdir())
  t.teardown(() => root.close())
  const places = (): { database: LogDatabase; name: string }[] =>
    names.map((name, i) => ({
      database: [root, root.sublevel(name), root.sublevel(name).sublevel('inner')][i % 3]!,
      name,
    }))
  for (const place of places()) await createLog(place)
  const logs = await Promise.all(places().map((place) => openLog(place)))
  const textsAfterRestart = async (): Promise<string[]> => {
    await Promise.all(logs.map((log) => log.close()))
    await root.close()
    await root.open()
    return Promise.all(
      places().map(async (place) => {
        await using log = await openLog(place)
        return Buffer.concat((await log.read(0)).map(({ payload }) => payload)).toString()
      }),
    )
  }
  return { root, logs, textsAfterRestart }
}

t.test('busy logs in a database and its sublevels share their syncs', async (t) => {
  const { logs, textsAfterRestart } = await setUp(t)
  const syncs = t.capture(native, '_batch', native['_batch'])
  await Promise.all(
    logs.map(async (log, i) => {
      for (let round = 0; round < 10; round += 1) await append(log, names[i])
    }),
  )
  const { length } = syncs()
  t.ok(length <= 11, `${length} syncs for 60 appends`)
  t.same(
    await textsAfterRestart(),
    names.map((name) => name.repeat(10)),
  )
})

t.test('no write of a failed batch is acknowledged, and the other logs continue', async (t) => {
  const { logs, textsAfterRestart } = await setUp(t)
  await Promise.all(logs.map((log) => append(log)))
  const failing = t.capture(native, '_batch', () => Promise.reject(new Error('no space left on device')))
  await Promise.all(logs.slice(1).map((log) => t.rejects(append(log), { code: 'LOG_FAILED' })))
  t.equal(failing().length, 1)
  failing.restore()
  await append(logs[0]!)
  t.same(await textsAfterRestart(), ['xx', 'x', 'x', 'x', 'x', 'x'])
})

t.test('a database that closes finishes the writes of the previous turn', async (t) => {
  const { root, logs } = await setUp(t)
  for (const _ of [1, 2]) await append(logs[0]!)
  const appended = t.resolves(Promise.all(logs.map((log) => append(log))))
  await setImmediate()
  await root.close()
  await appended
})

const observers: Record<string, (root: Level) => unknown> = {
  hook: (root) => root.hooks.prewrite.add(() => undefined),
  listener: (root) => root.on('write', () => undefined),
  wrapper: (root) => (root.batch = root.batch.bind(root)),
}

for (const [kind, observe] of Object.entries(observers))
  t.test(`a caller's ${kind} gets the batch of each log separately`, async (t) => {
    const { root, logs } = await setUp(t)
    observe(root)
    const syncs = t.capture(native, '_batch', native['_batch'])
    await Promise.all(logs.map((log) => append(log)))
    t.equal(syncs().length, logs.length)
    await Promise.all(logs.map((log) => log.close()))
  })
