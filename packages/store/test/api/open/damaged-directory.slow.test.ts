// Virtual time.
import { readFile, rm, writeFile } from 'node:fs/promises'
import { createLog } from '@quorate/log'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, createStore, openStore, table } from '../../../src/index.ts'

const rows = table(1, { id: z.string() }, { key: 'id' })
const definition = { rows, put: command({ rows }, rows.fields, (tx, row) => tx.rows.set(row)) }
const code = 'STORE_DIRECTORY_INVALID'

async function written(t: Test, hasSnapshot = false): Promise<string> {
  const path = t.testdir()
  await using store = await openStore(definition, { path })
  await store.execute.put({ id: 'a' })
  if (hasSnapshot) await store.snapshot()
  return path
}

for (const hasSnapshot of [false, true])
  t.test(`a changed directoryId is refused, ${hasSnapshot ? 'with' : 'without'} a snapshot`, async (t) => {
    const path = await written(t, hasSnapshot)
    const text = await readFile(`${path}/store.json`, 'utf8')
    const { directoryId } = JSON.parse(text)
    await writeFile(`${path}/store.json`, text.replace(directoryId, `${directoryId.slice(1)}!`))
    const refusal = { code, message: `"${directoryId}"` }
    await t.rejects(openStore(definition, { path }), refusal)
    const transport = memoryNetwork().transport('one')
    await t.rejects(openStore(definition, { path, id: 1, peers: { 1: 'one' }, transport }), refusal)

    await writeFile(`${path}/store.json`, text)
    await using store = await openStore(definition, { path })
    t.equal(store.image.rows.size, 1)
  })

t.test('a directory that was created to join a quorum does not open alone', async (t) => {
  const path = t.testdir()
  await createStore({ path, id: 1, start: 'join' })
  await t.rejects(openStore(definition, { path }), { code, message: /member of a quorum/ })
})

t.test('a damaged outline.json is refused by name, and the store opens without it', async (t) => {
  const path = await written(t)
  const file = `${path}/outline.json`
  const text = await readFile(file, 'utf8')
  const damaged = [
    '',
    text.slice(0, 40),
    'null',
    '[]',
    '{"1":7}',
    text.replace('"fields"', '"fielts"'),
    text.replace('"table"', '"tabla"'),
  ]
  for (const content of damaged) {
    await writeFile(file, content)
    await t.rejects(openStore(definition, { path }), { code, message: /outline\.json is damaged/ }, content)
  }
  await rm(file)
  await (await openStore(definition, { path })).close()
  t.equal(await readFile(file, 'utf8'), text)

  await rm(file)
  const other = { rows: table(1, { id: z.int() }, { key: 'id' }) }
  await t.rejects(
    openStore(other, { path }),
    { code: 'STORE_DEFINITION_CHANGED' },
    'the log has the schema too',
  )
  await rm(file)
  await using store = await openStore(definition, { path })
  t.equal(store.image.rows.size, 1)
})

t.test('a truncated voted.json still says that the node has voted', async (t) => {
  const path = await written(t)
  await writeFile(`${path}/voted.json`, '{')
  const transport = memoryNetwork().transport('one')
  await using store = await openStore(definition, {
    path,
    id: 1,
    peers: { 1: 'one' },
    transport,
    autoJoin: true,
  })
  t.equal(store.image.rows.size, 1)
})

t.test('a directory opens after a crash between the creation of its log and of store.json', async (t) => {
  const path = t.testdir()
  await createLog({ path: `${path}/log` })
  for (const id of ['a', 'b']) {
    await using store = await openStore(definition, { path })
    await store.execute.put({ id })
    t.ok(store.image.rows.get('a'))
  }
})

for (const [expected, damage] of Object.entries({
  LOG_EXISTS: (path: string) => rm(`${path}/store.json`),
  LOG_NOT_FOUND: (path: string) => rm(`${path}/log`, { recursive: true }),
  LOG_DAMAGED: (path: string) => writeFile(`${path}/log/high-water`, 'damaged'),
}))
  t.test(`${expected} gives the remedy for a store, and not that for a log`, async (t) => {
    const path = await written(t)
    await damage(path)
    const error = await openStore(definition, { path }).catch((thrown) => thrown)
    t.match(error, { code: expected, message: /Rejoin this node on an empty directory/ })
    t.notMatch(error.message, /allowDamaged|createLog/)
  })
