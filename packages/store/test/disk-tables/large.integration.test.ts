import { readdirSync } from 'node:fs'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { backupStore, migration, openStopped, restoreStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { catalogue, fill, observed, small } from './catalogue.ts'
import { openStore } from '../support/patient.ts'

const onDisk = catalogue()
const open = (definition: Any, options: Any): Promise<Any> => openStore(definition, { ...small, ...options })

t.test('a restore takes no snapshot of its unfinished parts', async (t) => {
  const dir = t.testdir()
  const options = { commandTimeoutMs: 30_000 }
  const wide = catalogue({ storage: 'disk', unique: [] })
  await using source: Any = await openStore(wide, { path: `${dir}/source`, ...options })
  for (let id = 0; id < 45; id++)
    await source.execute.put({ rows: [{ id, name: 'x'.repeat(500_000), size: id }] })
  await backupStore(source, `${dir}/backup`)
  const { seen, options: observing } = observed()
  const restored: Any = await restoreStore(wide, `${dir}/backup`, { path: `${dir}/b`, ...observing })
  await until(() => readdirSync(`${dir}/b/snapshots`).some((name) => name.endsWith('.snapshot')))
  await restored.close()
  await using stopped = await openStopped(wide, { path: `${dir}/b` })
  t.same([stopped.snapshots.map(({ bytes }) => bytes > 22_500_000), seen.codes], [[true], []])
})

t.test('a migration keeps the random values that it has served, across its files', async (t) => {
  const path = t.testdir()
  const first = await open(onDisk, { path })
  await fill(first, 0, 6_000)
  await first.close()
  let calls = 0
  const up = (row: Any) => (row.id % 10 === 0 ? null : { ...row, serial: ++calls })
  const migrations = [migration({ id: z.int(), name: z.string(), size: z.int() }, up)]
  const newer = catalogue({ storage: 'disk', unique: ['serial'], migrations }, { serial: z.int() })
  const store = await open(newer, { path })
  await store.close()
  await using again = await open(newer, { path })
  t.same(
    [again.image.files.size, [...again.image.files.by('serial')].at(-1).serial, calls],
    [5_400, 5_400, 5_400],
  )
})
