import t, { type Test } from 'tap'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import type { FileLog } from '../../src/records/storage/files/file-log.ts'
import { append, batchAt, readAll, storageOptions } from '../support/file-storage.ts'

/** Runs `mistake` on a log that has a segment, and expects that only this log goes out of service. */
async function breaking(
  t: Test,
  invariant: RegExp,
  mistake: (storage: FileStorage, log: FileLog) => Promise<unknown>,
) {
  const logged: string[] = []
  const options = storageOptions(t.testdir())
  const error = (fields: object) => void logged.push(String((fields as { err: unknown }).err))
  await using storage = await FileStorage.open({ ...options, logger: { ...options.logger, error } })
  const [log, other] = [await storage.open('t-0'), await storage.open('t-1')]
  await append(log, 3)
  await storage.stored('t-0').flush()
  await mistake(storage, log)
  t.match(logged, [invariant])
  await t.rejects(log.read(0, 100), { code: 'LOG_DAMAGED' })
  t.same(await append(other, 2), await readAll(other))
}

t.test('pending batches that do not continue the last segment stop their log', (t) =>
  breaking(t, /pending batches start where/, async (storage, log) => {
    await append(log, 2)
    const stored = storage.stored('t-0')
    stored.state.pending = stored.state.pending.slice(1)
    await stored.flush()
  }),
)

t.test('a rewrite of a segment that is not in the log replaces nothing', (t) =>
  breaking(t, /segments of a rewrite/, async (storage) => {
    const stored = storage.stored('t-0')
    const [segment] = stored.state.segments
    await stored.settle(() => ({ segments: [{ ...segment! }], batches: [[batchAt(0)]] }))
    t.equal(stored.state.segments[0], segment)
  }),
)

t.test('a second change in flight stops its log', (t) =>
  breaking(t, /at most one change in flight/, async (storage, log) => {
    const twin = await storage.open('twin')
    Object.assign(storage.stored('twin').state, { id: storage.stored('t-0').state.id })
    await Promise.all([append(twin, 1), t.rejects(append(log, 1), { code: 'LOG_DAMAGED' })])
  }),
)
