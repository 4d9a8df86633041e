// Own process: it changes the tuning of every event index.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { seededRandom } from '@quorate/base/testing'
import { nextMessage, startChild, terminate } from '@quorate/testkit'
import t from 'tap'
import { captureWarnings } from '../support/warnings.ts'
import { flush, openHistory, projectionError, tune, writeNext, wrongAnswers } from './model.ts'

const [kills, corruptions] = [Number(process.env['KILLS'] ?? 5), Number(process.env['CORRUPTIONS'] ?? 40)]
const random = seededRandom(Number(process.env['SEED'] ?? 1))
t.setTimeout(1_200_000 + 20_000 * kills + 3_000 * corruptions)

t.test(`${kills} kills during flushes and merges lose nothing, and damage no index`, async (t) => {
  const directory = t.testdir()
  let acknowledged = 0
  for (let kill = 0; kill <= kills; kill++) {
    // A new history now and then keeps the checks quick.
    const path = join(directory, `${Math.floor(kill / 51)}`)
    if (kill % 51 === 0) acknowledged = 0
    const child = startChild(join(import.meta.dirname, 'writer.ts'), [path, `${kill}`])
    const { offset, ...report } = (await nextMessage(child)) as { offset: number }
    t.same({ ...report, hasAll: offset >= acknowledged }, { wrong: [], error: 0, warnings: [], hasAll: true })
    child.on('message', (written: number) => (acknowledged = written))
    for (let writes = 1 + random.upTo(15); writes > 0; writes--) await nextMessage(child)
    await setTimeout(random.upTo(10))
    await terminate(child)
  }
})

t.test(`${corruptions} corrupted, truncated, deleted or outdated files give no wrong answer`, async (t) => {
  tune()
  const [directory, warnings] = [t.testdir(), captureWarnings(t)]
  const [source, copy] = [join(directory, 'source'), join(directory, 'copy')]
  const versions = [0, 1, 2, 3].map((number) => join(directory, `index-${number}`))
  for (const [number, version] of versions.entries()) {
    // The first version is of another index.
    if (number === 1) rmSync(join(source, 'event-index'), { recursive: true })
    const store = await openHistory(source)
    for (let count = 0; count < 11; count++) await writeNext(store).then(() => flush(store))
    await projectionError(store)
    await store.close()
    cpSync(join(source, 'event-index'), version, { recursive: true })
  }
  const kindOf = (name: string) => name.split('-')[0]
  const damages = {
    corrupted: (bytes: Buffer, at: number) => bytes.with(at, bytes[at]! ^ (1 << random.upTo(8))),
    zeroed: (bytes: Buffer, at: number) => bytes.fill(0, at, Math.min(bytes.length, at + 512)),
    truncated: (bytes: Buffer, at: number) => bytes.subarray(0, at),
    deleted: () => undefined,
    outdated(_: Buffer, __: number, name: string) {
      const version = random.pick(versions.slice(0, -1))
      const names = readdirSync(version).filter((other) => kindOf(other) === kindOf(name))
      return readFileSync(join(version, names.includes(name) ? name : random.pick(names)))
    },
  }
  for (let round = 0; round < corruptions; round++) {
    rmSync(copy, { recursive: true, force: true })
    cpSync(source, copy, { recursive: true })
    const byKind = Map.groupBy(readdirSync(join(copy, 'event-index')), kindOf)
    const [name, [how, damage]] = [
      random.pick(random.pick([...byKind.values()])),
      random.pick(Object.entries(damages)),
    ]
    const file = join(copy, 'event-index', name)
    const bytes = readFileSync(file)
    const damaged = damage(bytes, random.upTo(bytes.length), name)
    const apply = () => (damaged === undefined ? rmSync(file, { force: true }) : writeFileSync(file, damaged))
    const isRunning = random.chance(0.3)
    if (!isRunning) apply()
    await using store = await openHistory(copy)
    if (isRunning) await wrongAnswers(store, random, 1).then(apply)
    const all = (await Array.fromAsync(store.events())).length
    const results = [all, await wrongAnswers(store, random, 12), await projectionError(store)]
    t.same(results, [880, [], 0], `${name} ${how}${isRunning ? ' while the store is open' : ''}`)
  }
  const rebuilds = warnings.filter(({ code }) => code === 'STORE_INDEX_DAMAGED').length
  t.ok(rebuilds > corruptions / 4, `${rebuilds} rebuilds`)
})
