// Virtual time.
import { mkdir, readFile, rm } from 'node:fs/promises'
import { silentLogger, sleep, systemClock, systemRandom } from '@quorate/base'
import t, { type Test } from 'tap'
import { openFirstLoad } from '../../../src/api/open/first-load.ts'
import type { Any } from '../../../src/schema/definition/any.ts'

const fixture = (name: string): Promise<string> =>
  readFile(new URL(`../../fixtures/loaded-1/${name}.json`, import.meta.url), 'utf8')
const loading = await fixture('loading')
const loaded = await fixture('loaded')

async function open(t: Test, text: string | undefined, isLogEmpty = false) {
  const path = t.testdir(text === undefined ? {} : { 'loaded.json': text })
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: ({ code }: Any) => void warnings.push(code) }
  const firstLoad = await openFirstLoad(path, isLogEmpty, {
    clock: systemClock,
    random: systemRandom,
    logger,
  })
  return { ...firstLoad, warnings, file: `${path}/loaded.json` }
}

for (const [name, text, offset, warnings] of [
  ['a log without the file counts as loaded', undefined, 0, 0],
  ['version 1 without an offset has never caught up', loading, Infinity, 0],
  ['version 1 has the offset', loaded, 42, 0],
  ['a damaged file makes the node warn and catch up again', '{', Infinity, 1],
  ['so does an unknown version', '{ "version": 2, "offset": 1 }', Infinity, 1],
] as const)
  t.test(name, async (t) => {
    const found = await open(t, text)
    t.strictSame([found.offset, found.warnings.length], [offset, warnings])
  })

t.test('an empty log starts again, and writes version 1', async (t) => {
  const firstLoad = await open(t, loaded, true)
  t.equal(firstLoad.offset, Infinity)
  t.equal(await readFile(firstLoad.file, 'utf8'), loading)
  firstLoad.record(42)
  await firstLoad.close()
  t.equal(await readFile(firstLoad.file, 'utf8'), loaded)
})

t.test('a failed write is reported and retried', async (t) => {
  const { file, record, warnings } = await open(t, undefined)
  await mkdir(file)
  record(42)
  await sleep(systemClock, 1_000)
  t.strictSame(warnings, ['STORE_MAINTENANCE_FAILED'])
  await rm(file, { recursive: true })
  await sleep(systemClock, 20_000)
  t.equal(await readFile(file, 'utf8'), loaded)
})
