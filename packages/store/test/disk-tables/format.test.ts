// Virtual time.
import { cpSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { fixtureClock } from '../support/fixture-clock.ts'
import { catalogue, observed, rowsOf } from './catalogue.ts'

for (const version of [1, 2, 3])
  t.test(`table files of version ${version} are resumed, with their indexes and deletions`, async (t) => {
    const path = t.testdir()
    cpSync(new URL(`../fixtures/tables-${version}`, import.meta.url), path, { recursive: true })
    const { seen, options } = observed()
    const definition = catalogue({ storage: 'disk', covering: version === 3 ? ['size'] : [] })
    await using store: Any = await openStore(definition, { path, ...options, clock: fixtureClock() })
    await setImmediate()
    const rows = rowsOf(0, 120).toSpliced(7, 1)
    t.same([seen.folded, seen.codes, store.image.writes], [0, [], 3])
    t.strictSame(
      [...store.image.files.by('size')],
      rows.toSorted((a, b) => a.size - b.size),
    )
    t.strictSame([...store.image.files.where({ name: 'file-99' })], rowsOf(99, 100))
  })
