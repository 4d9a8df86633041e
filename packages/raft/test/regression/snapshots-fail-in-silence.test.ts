// Virtual time.
// Own process: it checks process warnings.
import { once } from 'node:events'
import t from 'tap'
import { fail, reject } from '../../../base/test/support/recorder.ts'
import { oneVoter } from '../callbacks/voter.ts'

for (const [mistake, snapshot, message] of [
  ['is async', async () => [Buffer.from('state')], /not Promise/],
  ['is async and rejects', reject, /not Promise/],
  ['returns a Buffer', () => Buffer.from('state'), /not Buffer/],
  ['throws', fail, /the callback has failed/],
] as const) {
  t.test(`without a logger, a snapshot that ${mistake} causes a process warning`, async (t) => {
    const warned = once(process, 'warning')
    await oneVoter(t).open({ snapshot }, { snapshotIntervalBytes: 1 })
    t.match(await warned, [{ code: 'SNAPSHOT_FAILED', message }])
  })
}
