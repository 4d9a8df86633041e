import { setTimeout as sleep } from 'node:timers/promises'
import { findEtcd } from '@quorate/testkit/etcd'
import { type Site, startEtcd, startStore, type System } from '../distance/systems.ts'
import { besideRepository, inDirectory } from '../report/in-directory.ts'
import { type Benchmark, paired, repeated } from '../table.ts'

const warmUpWrites = 200
const writeIntervalMs = 10
const limitMs = 30_000

/** A store beside etcd, with equal timeouts: etcd's default, and then the store's. Each fault meets a new cluster. */
export const failoverRows: Benchmark = async function* ({ runs }) {
  const etcd = findEtcd()
  for (const [signal, timeoutMs] of [
    ['SIGKILL', 1_000],
    ['SIGSTOP', 1_000],
    ['SIGSTOP', 2_000],
  ] as const) {
    const pairs = await repeated<[number, number]>(runs, async () => [
      await failoverMs((site) => startStore({ ...site, timeoutMs }, false), signal),
      etcd === undefined ? NaN : await failoverMs((site) => startEtcd({ ...site, timeoutMs }, etcd), signal),
    ])
    yield {
      row: `from ${signal} of the leader to the next commit, timeouts of ${timeoutMs / 1_000} s`,
      unit: 'ms',
      peer: 'etcd',
      ...paired(pairs),
    }
  }
}

function failoverMs(start: (site: Site) => Promise<System>, signal: NodeJS.Signals): Promise<number> {
  return inDirectory(async (directory) => {
    await using stack = new AsyncDisposableStack()
    const system = await start({ directory, stack, route: async (address) => address })
    for (let key = 0; key < warmUpWrites; key++) await system.write(key % 3, key)
    const leader = await system.leaderIndex()
    if (leader === -1) throw new Error('a system has lost its leader; the machine is too busy')
    process.kill(system.pids[leader]!, signal)
    return await untilCommitMs(system, (leader + 1) % 3)
  }, besideRepository)
}

/** The writes overlap, because one that was forwarded to the old leader can wait for seconds after the election. */
export async function untilCommitMs(system: Pick<System, 'write'>, index: number): Promise<number> {
  const startMs = performance.now()
  let committedMs: number | undefined
  let cause: unknown
  for (let key = 0; performance.now() < startMs + limitMs; key++) {
    await sleep(writeIntervalMs)
    if (committedMs !== undefined) return committedMs - startMs
    void system.write(index, key).then(
      () => (committedMs ??= performance.now()),
      (error: unknown) => (cause = error),
    )
  }
  throw new Error(`no write was committed within ${limitMs} ms of the fault`, { cause })
}
