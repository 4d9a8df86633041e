import { join } from 'node:path'
import type { RaftLog } from '@quorate/base'
import { createLog, openLog } from '@quorate/log'
import { createMemoryStorage, openMemoryLog } from '@quorate/log/memory'
import t from 'tap'
import { raftLogConformance } from '../../src/conformance/index.ts'

const directory = t.testdir()
let logs = 0

/** Only the members of `RaftLog`. */
function reduced(log: RaftLog, changes: Partial<RaftLog> = {}): RaftLog {
  const members = new Set([
    'startOffset',
    'endOffset',
    'epochs',
    'hardState',
    'write',
    'read',
    'deleteBefore',
    'reset',
    'close',
  ])
  return new Proxy({} as RaftLog, {
    get(_, name: keyof RaftLog) {
      const member: unknown = members.has(name)
        ? (Reflect.get(changes, name) ?? Reflect.get(log, name))
        : undefined
      return typeof member === 'function' ? member.bind(log) : member
    },
  })
}

function inMemory(changesOf: (log: RaftLog) => Partial<RaftLog> = () => ({})) {
  const storage = createMemoryStorage()
  return async () => {
    const log = await openMemoryLog({ storage })
    return reduced(log, changesOf(log))
  }
}

raftLogConformance({ test: (name, run) => t.test(`in memory: ${name}`, run), create: () => inMemory() })
raftLogConformance({
  test: (name, run) => t.test(`on LevelDB: ${name}`, run),
  async create() {
    const path = join(directory, `${(logs += 1)}`)
    await createLog({ path })
    return async () => reduced(await openLog({ path }))
  },
})

const bugs: Readonly<Record<string, (log: RaftLog) => Partial<RaftLog>>> = {
  'loses the vote': (log) => ({
    write: (write) =>
      log.write({ ...write, ...(write.hardState && { hardState: { epoch: write.hardState.epoch } }) }),
  }),
  'ignores maxBytes': (log) => ({ read: (from) => log.read(from) }),
  'deletes too much': (log) => ({ deleteBefore: () => log.deleteBefore(log.endOffset) }),
  'is not atomic': (log) => ({
    write: async ({ batches = [], ...rest }) =>
      void (await Promise.all([log.write(rest), log.write({ batches })])),
  }),
}
for (const [bug, changesOf] of Object.entries(bugs)) {
  t.test(`the suite finds a log that ${bug}`, async (t) => {
    const runs: (() => Promise<void>)[] = []
    raftLogConformance({ test: (_, run) => runs.push(run), create: () => inMemory(changesOf) })
    const outcomes = await Promise.allSettled(runs.map((run) => run()))
    t.ok(outcomes.some(({ status }) => status === 'rejected'))
  })
}
