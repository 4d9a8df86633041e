import type { LogWrite, Offset, RaftLog } from '@quorate/base'
import t from 'tap'
import type { CoreLoop } from '../../../src/driver/core-loop.ts'
import { LogStorage } from '../../../src/driver/storage/log-storage.ts'
import type { NodeOptions } from '../../../src/options.ts'

/** A log whose writes and resets finish when the test says so, and what was reported meanwhile. */
function world() {
  const calls: { readonly call: PromiseWithResolvers<void>; readonly what: LogWrite | Offset }[] = []
  const begin = (what: LogWrite | Offset): Promise<void> => {
    const call = Promise.withResolvers<void>()
    calls.push({ call, what })
    return call.promise
  }
  const log = {
    write: begin,
    reset: (endOffset: Offset) => begin(endOffset),
  } as unknown as RaftLog
  const written: number[] = []
  const failed: Error[] = []
  const loop = { written: (id: number) => written.push(id), fail: (error: Error) => failed.push(error) }
  const options = { log, tailCacheBytes: 1 } as unknown as NodeOptions
  const storage = new LogStorage(options, loop as unknown as CoreLoop, undefined, 10)
  return { storage, calls, written, failed }
}

const installed = {
  type: 'install-snapshot',
  snapshot: { endOffset: 100, epoch: 3 },
  historyEnd: 10,
} as const

const jobs = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

t.test('a reset that resolves after the following write is not reported twice', async (t) => {
  const { storage, calls, written } = world()
  storage.install({ ...installed, id: 1 })
  storage.write({ type: 'write', id: 2, write: { hardState: { epoch: 4 } } })
  storage.flush()
  t.same(
    calls.map(({ what }) => what),
    [{ truncateTo: 10 }, 100, { hardState: { epoch: 4 }, givesPayloads: true }],
    'in this order',
  )
  const [cut, reset, write] = calls
  cut?.call.resolve()
  write?.call.resolve()
  await jobs()
  t.same(written, [2], 'which stands for the reset before it too')
  reset?.call.resolve()
  await jobs()
  t.same(written, [2])
})

t.test('a reset comes after everything that waited, and before what comes later', async (t) => {
  const { storage, calls, written } = world()
  storage.write({ type: 'write', id: 1, write: { hardState: { epoch: 4 } } })
  storage.install({ ...installed, id: 2 })
  t.same(
    calls.map(({ what }) => what),
    [{ hardState: { epoch: 4 }, givesPayloads: true }, { truncateTo: 10 }, 100],
  )
  for (const { call } of calls) call.resolve()
  await jobs()
  t.same(written, [1, 2])
})

t.test('a failed reset is reported once, and no later write is reported as written', async (t) => {
  const { storage, calls, written, failed } = world()
  storage.install({ ...installed, id: 1 })
  const error = new Error('the disk is gone')
  for (const { call } of calls) call.reject(error)
  await jobs()
  t.same(failed, [error])
  t.same(written, [])
})
