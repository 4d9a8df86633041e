// Virtual time.
// Own process: it changes the working directory.
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import {
  backupStore,
  createStore,
  exportBackup,
  openStore,
  restoreStore,
  verifyBackup,
} from '../../src/index.ts'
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

t.test('the file system decides what the path of a backup means', async (t) => {
  const root = t.testdir({ releases: { 7: {} }, current: t.fixture('symlink', 'releases/7') })
  await using store = await openStore(people, { path: join(root, 'store') })
  await store.execute.describe({ user: 'ann', text: 'hello' })
  await backupStore(store, `${root}/current/../backup`)
  await verifyBackup(`${root}/current/../backup`)
  t.ok(existsSync(join(root, 'releases', 'backup')))
  await t.rejects(backupStore(store, `${root}/missing/`), { code: 'STORE_BACKUP_IO' })
})

t.test('createStore without a path rejects', async (t) => {
  await t.rejects(createStore({ id: 1 } as never), TypeError)
})
