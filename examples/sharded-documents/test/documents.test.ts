import { readdirSync } from 'node:fs'
import { storageConformance } from '@quorate/shards/conformance'
import { Level } from 'level'
import t from 'tap'
import { Documents } from '../src/documents.ts'

const root = t.testdir({ former: { CURRENT: 'MANIFEST-000002\n' } })
const opened: Documents[] = []
t.teardown(() => Promise.all(opened.map((documents) => documents[Symbol.asyncDispose]())))

storageConformance({
  test: (name, run) => t.test(name, (t) => t.resolves(run)),
  async create() {
    opened.push(await Documents.open(`${root}/${opened.length}`))
    return opened.at(-1)!
  },
  changes: [
    { id: 'a', text: 'one' },
    { id: 'b/ü', text: 'two' },
    { id: 'a', text: null },
    { id: 'c', text: '' },
  ],
  queries: [{ id: 'a' }, { id: 'b/ü' }, { id: 'c' }],
})

t.test('the directory of the former version is refused, and stays as it is', async (t) => {
  await t.rejects(Documents.open(`${root}/former`), /earlier version/)
  t.strictSame(readdirSync(`${root}/former`), ['CURRENT'])
})

t.test('remove leaves no key behind, also of a replica with several pages', async (t) => {
  {
    await using documents = await Documents.open(`${root}/removed`)
    const changes = Array.from({ length: 2_500 }, (_, index) => ({ id: `${index}`, text: '' }))
    await (await documents.open('one')).apply(changes, Uint8Array.of(1), 1)
    await documents.remove('one')
  }
  await using database = new Level(`${root}/removed/documents`)
  t.strictSame(await database.keys().all(), [])
})
