import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { HardState } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import type { ManualClock } from '@quorate/base/testing'
import t from 'tap'
import { createLog, openLog } from '../../src/index.ts'
import { HighWater, readHighWater, writeHighWater } from '../../src/recovery/high-water.ts'

interface Tried {
  readonly path: string
  readonly clock: ManualClock
  readonly marks: number[]
  readonly highWater: HighWater
}

/** A high-water file whose database remembers the marks that were put. */
function tried(directory: string): Tried {
  const path = `${directory}/high-water`
  const clock = manualClock()
  const marks: number[] = []
  const putMark = async (): Promise<number> => marks[marks.push(8 + marks.length) - 1]!
  const onFailure = (error: Error): never => {
    throw error
  }
  return {
    path,
    clock,
    marks,
    highWater: new HighWater({ path, votes: [], putMark, intervalMs: 1_000, clock, onFailure }),
  }
}

/** Resolves when the file says `mark`. The write has begun; nothing tells when it ends. */
async function recorded(path: string, mark: number): Promise<void> {
  while ((await readHighWater(path))?.mark !== mark) await new Promise(setImmediate)
}

t.test('a mark follows a write within the interval, and one mark is enough for many writes', async (t) => {
  const { path, clock, marks, highWater } = tried(t.testdir())
  await clock.advance(5_000)
  t.strictSame(marks, [], 'nothing was written, so there is no mark')
  for (let write = 0; write < 10; write += 1) highWater.written()
  await clock.advance(999)
  t.strictSame(marks, [])
  await clock.advance(1)
  // Without the mark, the wait for the file would never end.
  if (!t.strictSame(marks, [8], 'the mark is put after the interval')) return
  await recorded(path, 8)
  await clock.advance(5_000)
  t.strictSame(marks, [8], 'and no more while nothing is written')
  await highWater.stop()
  t.equal(clock.pendingTimers, 0)
})

const vote = (epoch: number): HardState => ({ epoch, vote: { id: 1, directoryId: 'd' } })

t.test('the copy of a vote is written beside the database write, and counts only after it', async (t) => {
  const { path, highWater } = tried(t.testdir())
  const stored = Promise.withResolvers<void>()
  const earlier = highWater.record(1, [['log', vote(1)]])
  const recording = highWater.record(2, [['log', vote(2)]], stored.promise)
  await earlier
  await recorded(`${path}.aside`, 2)
  t.strictSame(await readHighWater(path), { mark: 1, votes: new Map([['log', vote(1)]]) })
  stored.resolve()
  await recording
  t.strictSame(await readHighWater(path), { mark: 2, votes: new Map([['log', vote(2)]]) })
})

t.test('a vote that the database failed to store never reaches the file', async (t) => {
  const { path, highWater } = tried(t.testdir())
  await highWater.record(1, [['log', vote(1)]])
  await t.rejects(highWater.record(2, [['log', vote(2)]], Promise.reject(new Error('disk failed'))))
  await highWater.record(1)
  t.strictSame(await readHighWater(path), { mark: 1, votes: new Map([['log', vote(1)]]) })
})

t.test('a crash while a vote is stored leaves the vote that the database holds', async (t) => {
  const home = t.testdir()
  await createLog({ path: `${home}/live` })
  await using live = await openLog({ path: `${home}/live`, clock: manualClock() })
  for (const epoch of [1, 2]) {
    await live.write({ hardState: vote(epoch) })
    cpSync(`${home}/live`, `${home}/${epoch}`, { recursive: true })
  }
  // Whether or not the database has the second vote, its copy is synced but not renamed.
  for (const epoch of [1, 2]) cpSync(`${home}/live/high-water`, `${home}/${epoch}/high-water.aside`)
  cpSync(`${home}/1/high-water`, `${home}/2/high-water`)
  for (const epoch of [1, 2]) {
    await using log = await openLog({ path: `${home}/${epoch}` })
    t.strictSame(log.hardState, vote(epoch))
  }
})

/** An open log with a directory in the place of its high-water file. */
async function blocked(path: string) {
  await createLog({ path })
  const clock = manualClock()
  const seen = { errors: [] as Error[], failures: 0 }
  const add = (name: string, by: number): void =>
    void (name === 'log_high_water_failures' && (seen.failures += by))
  const log = await openLog({
    path,
    clock,
    metrics: { add, record: () => {} },
    onError: (error) => seen.errors.push(error),
  })
  rmSync(`${path}/high-water`)
  mkdirSync(`${path}/high-water`)
  await log.append([{ payload: Buffer.from('a') }])
  return { log, clock, seen }
}

t.test('an unwritable high-water file is counted and reported, and fails the log after 30 s', async (t) => {
  const { log, clock, seen } = await blocked(t.testdir())
  if (!t.equal(clock.pendingTimers, 2, 'the append has scheduled a mark, beside the housekeeping'))
    return t.rejects(log.close())
  for (const [attempt, delayMs] of [1_000, 29_000, 1_000].entries()) {
    await log.append([{ payload: Buffer.from('b') }])
    while (clock.pendingTimers < 2) await new Promise(setImmediate)
    await clock.advance(delayMs)
    while (seen.errors.length === attempt) await new Promise(setImmediate)
  }
  t.equal(seen.failures, 3)
  t.match(seen.errors[0], { code: 'LOG_IO', message: /high-water/ })
  t.match(await log.whenFailed?.(), { code: 'LOG_FAILED' }, 'without another write')
  await t.rejects(log.append([{ payload: Buffer.from('c') }]), {
    code: 'LOG_FAILED',
    cause: { code: 'LOG_IO' },
  })
  await log.close()
})

t.test(
  'with an unwritable high-water file, closing is not clean and a vote is not acknowledged',
  async (t) => {
    const home = t.testdir()
    await t.rejects((await blocked(`${home}/a`)).log.close(), { code: 'LOG_IO' })
    const { log } = await blocked(`${home}/b`)
    await t.rejects(log.write({ hardState: { epoch: 1, vote: { id: 1, directoryId: 'd' } } }), {
      code: 'LOG_FAILED',
    })
    await log.close()
  },
)

t.test('a log whose directory was removed closes without an error', async (t) => {
  const path = `${t.testdir()}/log`
  await createLog({ path })
  const log = await openLog({ path })
  await log.append([{ payload: Buffer.from('a') }])
  rmSync(path, { recursive: true })
  await t.resolves(log.close())
})

t.test('a file that is missing or has a bad byte says nothing', async (t) => {
  const path = `${t.testdir()}/high-water`
  t.equal(await readHighWater(path), undefined)
  const written = {
    mark: 2 ** 40 + 5,
    votes: new Map([['log', { epoch: 3, vote: { id: 1, directoryId: 'd' } }]]),
  }
  await writeHighWater(path, written)
  t.strictSame(await readHighWater(path), written)
  const whole = readFileSync(path)
  for (let position = 0; position < whole.length; position += 1) {
    const flipped = Buffer.from(whole)
    flipped[position]! ^= 0x40
    writeFileSync(path, flipped)
    t.equal(await readHighWater(path), undefined, `byte ${position} flipped`)
    writeFileSync(path, whole.subarray(0, position))
    t.equal(await readHighWater(path), undefined, `cut to ${position}`)
  }
  rmSync(path)
  t.notOk(existsSync(`${path}.aside`), 'nothing is left aside')
})
