import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { incompatibilities, outline, restoreStore } from '@quorate/store'
import t from 'tap'
import { planes } from '../support/workers.ts'

const fixture = join(import.meta.dirname, '..', 'fixtures', 'fleet-1')
const { even } = planes(10_000)

t.test('the tables of a fleet are those of version 1', async (t) => {
  const recorded = JSON.parse(readFileSync(join(fixture, 'outline.json'), 'utf8'))
  t.same(incompatibilities(recorded, even), [])
  t.same(Object.keys(outline(even)), Object.keys(recorded))
})

t.test('a backup of version 1 opens', async (t) => {
  await using store = await restoreStore(even, join(fixture, 'backup'), { path: t.testdir() })
  t.same(
    [...store.image.workers.units].map(({ id }) => id),
    ['x', 'y'],
  )
})
