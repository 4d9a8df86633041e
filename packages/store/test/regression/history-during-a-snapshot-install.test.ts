// Virtual time.
import { silentLogger, systemClock as clock, systemRandom as random } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import { openRaft } from '@quorate/raft'
import { until } from '@quorate/testkit'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { openLink } from '../../src/backends/raft/link.ts'
import { RaftOrdering } from '../../src/backends/raft/raft-ordering.ts'
import { openStore } from '../../src/index.ts'
import { threePlaces } from '../programs/everywhere.ts'
import { ledger } from '../support/ledger.ts'
import { openOn } from '../support/open-on.ts'

t.test('history is reported as compacted while the log is still being reset to a snapshot', async (t) => {
  const { path, peers } = await threePlaces(t)
  await using one = await openStore(ledger, { path, id: 1, peers: { 1: peers[1] } })
  const [log, snapshots] = [await openMemoryLog(), await openMemorySnapshots()]
  const mayReset = Promise.withResolvers<void>()
  // The installation truncates the log first.
  const slow = new Proxy(log, {
    get(target, name) {
      const member = Reflect.get(target, name)
      if (typeof member !== 'function') return member
      return async (...args: [{ truncateTo?: number }]) => {
        if (name === 'reset' || args[0]?.truncateTo !== undefined) await mayReset.promise
        return member.apply(target, args)
      }
    },
  })
  const openTwo = async () => {
    const parts = closers()
    const ports = { clock, random, logger: silentLogger }
    const given = { clusterId: 'store', peers, listen: peers[2], transport: tcp(), commandTimeoutMs: 4_000 }
    const link = await openLink({ ...given, ...ports }, parts)
    const identity = { id: 2, directoryId: 'two', clusterId: 'store', voters: [1], joins: true }
    const raft = { ...identity, ...ports, log: slow, snapshots, transport: link.quorum }
    const open: ConstructorParameters<typeof RaftOrdering>[0]['open'] = (stateMachine) =>
      openRaft({ ...raft, stateMachine })
    return openOn(
      new RaftOrdering({ raft, open, link, timeoutMs: 4_000, release: () => parts.closeAll() }),
      ledger,
    )
  }
  await one.execute.audit()
  {
    await using two = await openTwo()
    await two.barrier()
  }
  for (let count = 0; count < 3; count++) await one.execute.audit().then(() => one.snapshot())
  await using two = await openTwo()
  await until(() => two.offset === 4)
  for (const after of [0, 3])
    await t.rejects(Array.fromAsync(two.history({ after })), {
      code: 'STORE_HISTORY_GONE',
      details: { offset: 4 },
    })
  mayReset.resolve()
})
