import t from 'tap'
import { runForced } from './forced-run.ts'

t.test('a quorum and a copy of its log part in one bucket, and each restores its own state', async (t) => {
  const { reach } = await runForced(1, { archive: 'forked', erases: false, historyFrom: Infinity }, [
    'storesCopied',
  ])
  t.match(reach, { storesCopied: 1, forksParted: 1 })
  t.ok(reach.forkPointsRestored >= 2)
})
