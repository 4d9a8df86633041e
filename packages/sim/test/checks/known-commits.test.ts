import t from 'tap'
import type { CheckedNode } from '../../src/checks/checked-node.ts'
import { ExpectedLog } from '../../src/checks/expected-log.ts'
import { KnownCommitsCheck } from '../../src/checks/known-commits.ts'

t.test('a write that leaves out what its node knew to be committed is detected', async (t) => {
  const batch = {
    baseOffset: 0,
    count: 1,
    epoch: 1,
    timestampMs: 0,
    attributes: 0,
    payload: new Uint8Array(1),
  }
  const disk = { appended: new ExpectedLog(), durable: new ExpectedLog(), snapshots: { latest: undefined } }
  const write = (known: number, written: number): void => {
    const node: CheckedNode = {
      id: 1,
      directoryId: 'd1',
      starts: 1,
      disk: { ...disk, hardState: { epoch: 1, highWatermark: written } },
    }
    const checker = new KnownCommitsCheck()
    checker.onStart(node)
    checker.onSettled(node, known)
    disk.appended.append(batch)
    checker.onAppended(node)
    disk.durable.append(batch)
    checker.onDurable(node)
  }
  t.doesNotThrow(() => write(3, 3))
  t.throws(() => write(3, 2), /^the high watermark is persisted with appends/)
})
