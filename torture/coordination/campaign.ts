import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeAddresses } from '@quorate/example-raft-kv/cluster'
import { Program } from '@quorate/testkit'
import type { CampaignOptions } from '../campaign/options.ts'
import { type FaultCounts, injectFaults } from '../campaign/faults.ts'
import { notLinearizable, outOfOrder } from '../campaign/order.ts'
import { seededRandom } from '../random.ts'
import type { InstanceStart } from './instance.ts'
import type { FileAnswer, Report, SettingCall } from './protocol.ts'
import { RunLog } from './run-log.ts'
import { historyOf } from './setting-history.ts'
import { SharedFile } from './shared-file.ts'

/** Instances that keep no records, beside those that vote. */
const observers = 4
/** Shorter than the longest time for which a process is stopped. */
const sessionTimeoutMs = 3_000

/** What came of it. */
export interface Result extends FaultCounts {
  readonly file: Pick<SharedFile, 'accepted' | 'refused' | 'holders'>
  readonly runs: ReturnType<RunLog['count']>
  readonly settings: readonly SettingCall[]
  readonly violations: readonly string[]
}

/** Runs a service of several instances on this machine, breaks them while they work, and judges what they did. */
export async function runCampaign(options: CampaignOptions): Promise<Result> {
  const { nodes: voters, minutes, seed, directory } = options
  const file = new SharedFile()
  const runs = new RunLog()
  const settings: SettingCall[] = []
  const ids = Array.from({ length: voters }, (_, index) => index + 1)
  const peers = Object.fromEntries([...(await freeAddresses(ids))].map(([id, { raft }]) => [id, raft]))
  /** Who wrote to the file last. */
  let holder = 0
  const programs = Array.from({ length: voters + observers }, (_, index) => {
    const home = join(directory, `instance-${index}`)
    const start: InstanceStart = {
      path: join(home, 'data'),
      ...(index < voters ? { id: index + 1 } : {}),
      peers,
      sessionTimeoutMs,
    }
    return new Program({
      file: join(import.meta.dirname, 'instance.ts'),
      args: [JSON.stringify(start)],
      directory: home,
      onMessage: (message, reply) => take(index, message as Report, reply),
      onEnd: () => runs.ended(index),
    })
  })
  try {
    await Promise.all(programs.map((program) => program.start()))
    const signal = AbortSignal.timeout(minutes * 60_000)
    const cluster = { nodes: programs, findLeader: async () => programs[holder] as Program }
    const faults = await injectFaults(cluster, seededRandom(seed), signal)
    const counted = runs.count()
    const history = historyOf(settings)
    const violations = [
      ...file.disorders.map((what) => `FILE OUT OF ORDER: ${what}`),
      ...(counted.twice > 0 ? [`RUN TWICE: ${counted.twice} seconds`] : []),
      ...(counted.unexplained > 0 ? [`MISSED, AND NOBODY DIED: ${counted.unexplained} seconds`] : []),
      ...[...outOfOrder(history), ...notLinearizable(history)].map(
        ({ rule, what }) => `SETTINGS ${rule.toUpperCase()}: ${what}`,
      ),
    ]
    if (violations.length > 0)
      writeFileSync(
        join(directory, 'settings.jsonl'),
        history.map((call) => `${JSON.stringify(call)}\n`).join(''),
      )
    return { ...faults, file, runs: counted, settings, violations }
  } finally {
    await Promise.all(programs.map((program) => program.kill('SIGKILL')))
  }

  function take(index: number, message: Report, reply: (answer: FileAnswer) => void): void {
    if (message.kind === 'read') reply({ value: file.read(message.token) })
    else if (message.kind === 'write') {
      holder = index
      reply({ value: file.write(message.token, message.value) })
    } else if (message.kind === 'setting') settings.push(message)
    else if (message.kind === 'asks') runs.asks(index, message.dueAt)
    else runs.told(index, message.dueAt, message.kind)
  }
}
