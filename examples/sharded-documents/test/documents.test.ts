import { readdirSync } from 'node:fs'
import { storageConformance } from '@quorate/shards/conformance'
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
