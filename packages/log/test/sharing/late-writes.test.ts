// Virtual time.
import { sleep, systemClock } from '@quorate/base'
import { Level } from 'level'
import t from 'tap'
import type { Test } from 'tap'
import { createLog, openLog } from '../../src/index.ts'
import type { Log, LogDatabase } from '../../src/index.ts'

const native = Level.prototype as unknown as { _batch: (...given: unknown[]) => Promise<void> }
const append = (log: Log) => log.append([{ payload: Buffer.from('x') }])

/** Three logs, each in its own sublevel. LevelDB drops the requests of the first `dropped` attempts to flush, as beside a steady writer. */
async function setUp(t: Test, dropped: number) {
  const root = new Level(t.testdir())
  const open = async (name: string) => {
    const database = root.sublevel(name)
    await createLog({ database, name })
    return { database, log: await openLog({ database, name }) }
  }
  const [a, b, c] = [await open('a'), await open('b'), await open('c')]
  t.teardown(async () => {
    for (const { log } of [a, b, c]) await log.close()
    await root.close()
  })
  const level: LogDatabase = root
  const compactRange = level.compactRange!.bind(root)
  let attempts = 0
  let group: Promise<void> | undefined
  level.compactRange = (...range) =>
    (group ??= (attempts++ < dropped ? root.put('own', 'write') : compactRange(...range)).finally(
      () => (group = undefined),
    ))
  return { a, b, c, attempts: () => attempts }
}

/** Wraps `batch`, so that its next call waits. */
function holdNextBatch(database: LogDatabase, wait: () => Promise<unknown>): void {
  database.batch = async (...given) => {
    Reflect.deleteProperty(database, 'batch')
    await wait()
    return database.batch(...given)
  }
}

for (const hasWrapper of [false, true])
  t.test(`a write waits for a slow sync${hasWrapper ? ' that outlasts a wrapped write' : ''}`, async (t) => {
    const { a, b, c, attempts } = await setUp(t, 100)
    const slow = t.capture(native, '_batch', async function (this: unknown, ...given: unknown[]) {
      slow.restore()
      await native['_batch'].apply(this, given)
      await sleep(systemClock, 5_000)
    })
    const startMs = performance.now()
    const late = append(a.log)
    await sleep(systemClock, 10)
    if (hasWrapper) holdNextBatch(c.database, () => sleep(systemClock, 100))
    const others = [append(b.log), append(c.log)]
    await Promise.race(others)
    t.ok(performance.now() - startMs >= 5_000, 'the late write might have failed')
    t.same(await Promise.all([late, ...others]), [[0], [0], [0]])
    t.equal(attempts(), 0)
  })

t.test("a hook that rejects one log's write costs the others nothing", async (t) => {
  const { a, b, attempts } = await setUp(t, 100)
  a.database.hooks.prewrite.add(() => {
    throw new Error('over quota')
  })
  await Promise.all([t.rejects(append(a.log), { code: 'LOG_FAILED' }), append(b.log)])
  t.same([await append(b.log), attempts()], [[1], 0])
})

t.test("after a wrapper has rejected one log's write, a dropped flush is repeated", async (t) => {
  const { a, b, attempts } = await setUp(t, 100)
  holdNextBatch(a.database, () => Promise.reject(new Error('over quota')))
  await t.rejects(append(a.log), { code: 'LOG_FAILED' })
  t.same([await append(b.log), attempts()], [[0], 101])
})

t.test("a wrapper can make one log's write wait for that of another", async (t) => {
  const { a, b, attempts } = await setUp(t, 100)
  holdNextBatch(a.database, () => append(b.log))
  t.same([await append(a.log), b.log.endOffset, attempts()], [[0], 1, 101])
})

t.test('a busy third log does not prolong that wait', async (t) => {
  const { a, b, c } = await setUp(t, 0)
  holdNextBatch(a.database, () => append(b.log))
  const startMs = performance.now()
  const waited = append(a.log).then(() => performance.now() - startMs)
  await sleep(systemClock, 10)
  while (a.log.endOffset === 0) await append(c.log)
  t.ok((await waited) < 1_000, `${await waited} ms`)
})
