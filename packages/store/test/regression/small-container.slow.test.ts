// Virtual time.
// Own process: it replaces members of `process`.
import { silentLogger } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { command, openStore, value } from '../../src/index.ts'
import { MemoryWatch } from '../../src/node/status/memory-watch.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test(
  'a node near its memory limit warns, lists no problem, and accepts writes',
  { skip: process.platform !== 'linux' },
  async (t) => {
    t.capture(process, 'constrainedMemory', () => 16 * 2 ** 20)
    const codes: string[] = []
    const logger = { ...silentLogger, warn: ({ code }: Any) => void codes.push(code) }
    const text = value(1, z.string(), '')
    const write = command({ text }, {}, (tx) => tx.text.set('filled'))
    await using store = await openStore({ text, write }, { path: t.testdir(), logger })
    await until(() => codes.includes('STORE_CONTAINER_MEMORY_LOW'), { timeoutMs: 20_000 })
    await store.execute.write({})
    t.strictSame([store.image.text, (await store.status()).problems], ['filled', []])
  },
)

t.test('the warning comes once, at 80% of the limit', async (t) => {
  const warnedAt: number[] = []
  const logger = { ...silentLogger, warn: ({ bytes }: Any) => void warnedAt.push(bytes) }
  let used = 0
  const watch = new MemoryWatch(
    { limitBytes: 100, usedBytes: () => used },
    { now: () => 1_000 * used },
    logger,
  )
  for (; used < 100; used++) watch.check()
  t.strictSame(warnedAt, [80])
})
