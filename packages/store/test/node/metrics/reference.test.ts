import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { storeMetrics } from '../../../src/index.ts'
import { storeEvents } from '../../../src/node/metrics/events.ts'

const page = readFileSync(join(import.meta.dirname, '../../../../../docs/reference/observing.md'), 'utf8')

t.test('the reference lists every metric as the code describes it', async (t) => {
  const rows = [...page.matchAll(/^\| `(store_\w+)` +\| (\w+) +\| (.+?) +\|$/gm)]
  t.strictSame(
    rows.map(([, name, kind, help]) => ({ name, kind, help })),
    storeMetrics,
  )
})

t.test('the reference lists every event as the code describes it', async (t) => {
  const rows = [
    ...page.split('## Traces')[0]!.matchAll(/^\| `(quorate:store:[\w-]+)` +\| (.+?) +\| (.+?) +\|$/gm),
  ]
  t.strictSame(
    rows.map(([, name, tells = '', help]) => ({ name, tells: tells.match(/\w+/g), help })),
    storeEvents,
  )
})
