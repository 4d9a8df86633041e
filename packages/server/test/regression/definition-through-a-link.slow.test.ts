import { join } from 'node:path'
import { backupStore } from '@quorate/store'
import t from 'tap'
import { start } from '../cli/quorate.ts'
import { library } from '../cli/store-definition.ts'
import { openStore } from '../../../store/test/support/patient.ts'

t.test('--definition uses the library beside the real file, and not the one beside a link', async (t) => {
  const root = t.testdir({
    'link.ts': t.fixture('symlink', join(import.meta.dirname, '../cli/store-definition.ts')),
    node_modules: { '@quorate': { store: { 'index.js': 'throw new Error("another copy")' } } },
  })
  const backup = join(root, 'backup')
  await using store = await openStore(library, { path: join(root, 'store'), history: 'permanent' })
  await backupStore(store, backup)
  const { outcome } = start(['store', 'verify', backup, '--definition', join(root, 'link.ts#library')])
  t.match(await outcome, { code: 0, stderr: /^$/ })
})
