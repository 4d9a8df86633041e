// Own process: it changes the working directory.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { backupStore, exportBackup, openStore, restoreStore, verifyBackup } from '../../src/index.ts'
import { people } from '../support/people.ts'

t.test('the relative path of a backup stays where it was at the call', async (t) => {
  const [root, before] = [t.testdir({ first: {}, second: {} }), process.cwd()]
  const leaving = <Result>(call: () => Promise<Result>): Promise<Result> => {
    process.chdir(join(root, 'first'))
    const result = call()
    process.chdir(join(root, 'second'))
    return result
  }
  try {
    await using store = await openStore(people, { path: join(root, 'store') })
    await store.execute.describe({ user: 'ann', text: 'hello' })
    await leaving(() => backupStore(store, 'backup'))
    await leaving(() => verifyBackup('backup'))
    await leaving(() => exportBackup(people, 'backup', 'lines'))
    await (await leaving(() => restoreStore(people, 'backup', { path: 'restored' }))).close()
    t.strictSame(readdirSync(join(root, 'first')).toSorted(), ['backup', 'lines', 'restored'])
    t.strictSame(readdirSync(join(root, 'second')), [])
  } finally {
    process.chdir(before)
  }
})
