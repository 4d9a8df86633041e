import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '@quorate/base'
import t from 'tap'
import { createLog, type Log, openLog } from '../../src/index.ts'

const batch = (text: string) => ({ payload: Buffer.from(text) })

/** The names of the files that hold `text`. */
function filesWith(path: string, text: string): string[] {
  const directory = join(path, 'leveldb')
  return readdirSync(directory).filter((name) => readFileSync(join(directory, name)).includes(text))
}

async function textsOf(log: Log): Promise<string[]> {
  return (await log.read(log.startOffset)).map(({ payload }) => Buffer.from(payload).toString())
}

const removals: Record<string, (log: Log) => Promise<unknown>> = {
  'a start inside a chunk': async (log) => {
    await log.append([batch('secret'), batch('kept')])
    await log.setStartOffset(1)
  },
  'a start between chunks': async (log) => {
    for (const text of ['secret', 'kept']) await log.append([batch(text)])
    await log.setStartOffset(1)
  },
  'a truncation inside a chunk': async (log) => {
    await log.append([batch('kept'), batch('secret')])
    await log.truncate(1)
  },
  'a truncation and an append': async (log) => {
    for (const text of ['kept', 'secret']) await log.append([batch(text)])
    await log.truncate(1)
    await log.append([batch('later')])
  },
  'a truncation of everything and an append': async (log) => {
    await log.append([batch('secret')])
    await log.truncate(0)
    await log.append([batch('kept')])
  },
  'a replacement': async (log) => {
    await log.append([batch('secret')])
    await log.replace([{ ...(await log.read(0))[0]!, ...batch('kept') }])
  },
}

for (const [name, remove] of Object.entries(removals))
  for (const reopens of [false, true])
    t.test(`no file has a removed batch after ${name}${reopens ? ' and a reopening' : ''}`, async (t) => {
      const path = t.testdir()
      await createLog({ path })
      let log = await openLog({ path })
      await remove(log)
      if (reopens) log = await log.close().then(() => openLog({ path }))
      const texts = await textsOf(log)
      t.notSame(filesWith(path, 'secret'), [])
      await log.compact({ everything: true })
      t.same(await textsOf(log), texts)
      await log.close()
      t.same(filesWith(path, 'secret'), [])
    })

t.test('a segment without a removed batch is not copied', async (t) => {
  const path = t.testdir()
  await createLog({ path })
  await using log = await openLog({ path })
  await removals['a start between chunks']!(log)
  await log.compact({ everything: true })
  const files = filesWith(path, 'kept')
  await log.compact({ everything: true })
  t.same(filesWith(path, 'kept'), files)
})

t.test('it pauses only while something is appended, and a close ends the pause', async (t) => {
  const path = t.testdir()
  const paused = Promise.withResolvers<void>()
  const hourMs = 3_600_000
  let nowMs = 0
  // Every step seems to take at least an hour, so a pause is the only timer of two.
  const clock = {
    ...systemClock,
    now: () => (nowMs += hourMs),
    setTimer: (delayMs: number, callback: () => void) => {
      if (delayMs >= 2 * hourMs) paused.resolve()
      return systemClock.setTimer(delayMs, callback)
    },
  }
  await createLog({ path })
  const log = await openLog({ path, clock })
  await removals['a start between chunks']!(log)
  await log.compact({ everything: true })

  await log.append([batch('third')])
  await log.setStartOffset(2)
  const compaction = t.rejects(log.compact({ everything: true }), { code: 'LOG_CLOSED' })
  await log.append([batch('fourth')])
  await log.append([batch('fifth')])
  await paused.promise
  await log.close()
  await compaction
})
