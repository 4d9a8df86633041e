// Virtual time.
import { silentLogger, systemClock as clock, systemRandom as random } from '@quorate/base'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import { openRaft, type RaftTransport, type StateMachine } from '@quorate/raft'
import t from 'tap'
import { RaftOrdering } from '../../src/backends/raft/raft-ordering.ts'
import { ledger } from '../support/ledger.ts'
import { openOn } from '../support/open-on.ts'

t.test(
  'a read of the log reaches a snapshot that is loaded, before Raft reports it as applied',
  async (t) => {
    const transport: RaftTransport = {
      serve: () => () => undefined,
      request: () => Promise.reject(new Error()),
    }
    const disk = { log: await openMemoryLog(), snapshots: await openMemorySnapshots(), directoryId: 'one' }
    const raft = {
      ...disk,
      id: 1,
      clusterId: 'store',
      voters: [1],
      transport,
      clock,
      random,
      logger: silentLogger,
    }
    let read: unknown[] = []
    const open = () => {
      const ordering: RaftOrdering = new RaftOrdering({
        raft,
        timeoutMs: 4_000,
        release: async () => undefined,
        open(stateMachine) {
          const load: StateMachine['load'] = async (...snapshot) => {
            await stateMachine.load(...snapshot)
            read = (await Array.fromAsync(ordering.read(0))).flat()
          }
          return openRaft({ ...raft, retainFrom: () => 0, stateMachine: { ...stateMachine, load } })
        },
      })
      return openOn(ordering, ledger)
    }
    await using first = await open()
    await first.execute.audit()
    await first.snapshot()
    await first.close()
    await using _ = await open()
    t.ok(read.length > 0)
  },
)
