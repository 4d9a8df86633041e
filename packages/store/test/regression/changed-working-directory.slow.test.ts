// Virtual time.
// Own process: it changes the working directory.
import { globSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { createStore, openStore } from '../../src/index.ts'
import { people } from '../support/people.ts'

const ann = { user: 'ann', text: 'hello' }

t.test('a store stays in its directory, although the new working directory has one too', async (t) => {
  const [root, before] = [t.testdir({ first: {}, second: {} }), process.cwd()]
  const filesOf = (name: string) => globSync('**', { cwd: join(root, name) }).toSorted()
  try {
    process.chdir(join(root, 'second'))
    const creating = createStore({ path: './data', id: 1 })
    process.chdir(join(root, 'first'))
    await creating
    const others = filesOf('second')
    const opening = openStore(people, { path: './data' })
    process.chdir(join(root, 'second'))
    const store = await opening
    await store.execute.describe(ann)
    await store.snapshot()
    const { offset } = store
    await store.close()
    t.ok(others.includes(join('data', 'store.json')))
    t.strictSame(filesOf('second'), others)
    await using again = await openStore(people, { path: '../first/data' })
    t.ok(again.offset >= offset && offset > 0)
  } finally {
    process.chdir(before)
  }
})
