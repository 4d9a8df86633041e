import { spawnSync } from 'node:child_process'
import t from 'tap'

const module = new URL('../../src/cli/garbage-collection.ts', import.meta.url).href

/** Like a broker, it has a heap of some size, and keeps each buffer for a moment. Without the tuning it has over ten full collections. */
const program = `
  import { constants, PerformanceObserver } from 'node:perf_hooks'
  import { setImmediate } from 'node:timers/promises'
  import { cachedDataVersionTag } from 'node:v8'
  import { tuneGarbageCollection } from '${module}'
  globalThis.heap = Array.from({ length: 1_000_000 }, (_, index) => ({ index }))
  const flags = cachedDataVersionTag()
  tuneGarbageCollection()
  let fullCollections = 0
  new PerformanceObserver((list) => {
    for (const { detail } of list.getEntries())
      if (detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR) fullCollections += 1
  }).observe({ type: 'gc' })
  const inFlight = []
  for (let index = 0; index < 2_048; index++) {
    inFlight[index % 16] = Buffer.allocUnsafeSlow(2 ** 20)
    await setImmediate()
  }
  console.log(JSON.stringify({ fullCollections, hasChangedFlags: cachedDataVersionTag() !== flags }))`

t.test('after the tuning, 2 GiB of short-lived buffers cause few full collections', async (t) => {
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', program], {
    encoding: 'utf8',
  })
  t.equal(stderr, '', 'V8 knows the flag')
  const { fullCollections, hasChangedFlags } = JSON.parse(stdout)
  t.ok(hasChangedFlags, 'the flag is set')
  t.ok(fullCollections <= 6, `${fullCollections} full collections`)
})
