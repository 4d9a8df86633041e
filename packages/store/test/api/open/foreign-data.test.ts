// Virtual time.
import { cp, readdir } from 'node:fs/promises'
import { createLog } from '@quorate/log'
import t from 'tap'
import { z } from 'zod'
import { command, createStore, openStore, table } from '../../../src/index.ts'
import { captureWarnings } from '../../support/warnings.ts'

const rows = table(1, { id: z.string() }, { key: 'id' })
const definition = { rows, put: command({ rows }, rows.fields, (tx, row) => tx.rows.set(row)) }
const snapshot = `${'7'.padStart(20, '0')}-${'1'.padStart(10, '0')}.snapshot`

t.test('a directory with data in another layout is refused by name, and left unchanged', async (t) => {
  const root = t.testdir({
    'old node': { 'node.json': '{}', guard: '' },
    node: { 'node.json': '{}', guard: '', metadata: { 'store.json': '{}' } },
    level: { CURRENT: '', 'MANIFEST-000002': '' },
    snapshots: { [snapshot]: '' },
    orphans: { snapshots: { [snapshot]: '' } },
  })
  await createLog({ path: `${root}/log` })
  await createLog({ path: `${root}/old node/log` })
  const expected = {
    log: /a log written by openLog/,
    'old node': /node in an older or unknown layout/,
    'old node/log': /a log written by openLog/,
    node: /its store is in .*metadata/,
    level: /LevelDB/,
    snapshots: /snapshots of a log/,
    orphans: /snapshots without a store\.json/,
  }
  const before = await readdir(root, { recursive: true })
  for (const [name, message] of Object.entries(expected)) {
    const path = `${root}/${name}`
    const refusal = { code: 'STORE_DIRECTORY_INVALID', message, details: { path } }
    await t.rejects(openStore(definition, { path }), refusal, name)
    await t.rejects(openStore(definition, { path, peers: {} }), refusal, name)
    await t.rejects(createStore({ path, id: 1 }), refusal, name)
  }
  t.same(await readdir(root, { recursive: true }), before)
})

t.test('unrelated files are ignored; a store beside older data opens with a warning', async (t) => {
  const warnings = captureWarnings(t)
  const own = { 'lost+found': {}, '.gitkeep': '', 'node.json': '{}', leveldb: {}, 'db.snapshot': '' }
  const root = t.testdir({ store: own })
  const path = `${root}/store`
  const first = await openStore(definition, { path })
  await first.execute.put({ id: 'a' })
  await first.close()
  t.same(warnings, [])

  await createLog({ path: `${root}/older` })
  await cp(`${root}/older`, path, { recursive: true })
  await using store = await openStore(definition, { path })
  t.equal(store.image.rows.size, 1)
  t.match(warnings, [{ code: 'STORE_FOREIGN_DATA' }])
})
