// Virtual time.
import { cpSync, globSync, renameSync, rmSync } from 'node:fs'
import { silentLogger, systemClock } from '@quorate/base'
import { within } from '@quorate/base/internal'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { people } from '../support/people.ts'

const ann = { user: 'ann', text: 'hello' }
const losses = {
  deleted: (path: string) => rmSync(path, { recursive: true }),
  'without its log': (path: string) => rmSync(`${path}/log/leveldb`, { recursive: true }),
  'cleared of *.log': (path: string) => globSync(`${path}/**/*.log`).forEach((file) => rmSync(file)),
  'replaced by a copy'(path: string) {
    renameSync(path, `${path}.old`)
    cpSync(`${path}.old`, path, { recursive: true })
  },
}

for (const [name, lose] of Object.entries(losses))
  t.test(`a store stops when its directory is ${name}`, { skip: process.platform === 'win32' }, async (t) => {
    const path = `${t.testdir()}/store`
    const store = await openStore(people, { path, logger: silentLogger })
    await store.execute.describe(ann)
    lose(path)
    t.match(await within(systemClock, 5_000, store.failed), { code: 'STORE_DIRECTORY_LOST' })
    await t.rejects(store.execute.describe(ann), { code: 'STORE_FAILED' })
    await store.close()
  })
