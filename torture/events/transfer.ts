import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { seededRandom } from '@quorate/base/testing'
import type { Outcome } from '../runner/campaign.ts'
import type { EventsOptions } from './campaign.ts'

const heapMebibytes = 256

/** Exports a history and imports it into another store, with a small heap and one kill, and compares every event. */
export async function runTransfer(
  { directory, seed, report }: Omit<EventsOptions, 'oldRoot'>,
  events: number,
): Promise<Outcome> {
  const figures: Record<string, number> = {}
  /** Runs one step in a process of its own. @returns its last line */
  async function run(step: string, killAt = Infinity): Promise<Readonly<Record<string, unknown>>> {
    const program = join(import.meta.dirname, 'transfer-step.ts')
    const flags = [`--max-old-space-size=${heapMebibytes}`, program, step, directory, String(events)]
    const [child, beganMs] = [
      spawn(process.execPath, flags, { stdio: ['ignore', 'pipe', 2] }),
      performance.now(),
    ]
    const exit = once(child, 'exit')
    let last: Readonly<Record<string, unknown>> = {}
    for await (const line of createInterface(child.stdout!)) {
      last = JSON.parse(line) as typeof last
      if (Number(last['offset']) >= killAt) child.kill('SIGKILL')
    }
    const [code] = (await exit) as [number | null]
    if (code !== (killAt === Infinity ? 0 : null)) throw new Error(`${step} exited with ${code}`)
    const name = `seconds to ${step}`
    figures[name] = (figures[name] ?? 0) + Math.round((performance.now() - beganMs) / 1_000)
    report(`${step}: ${JSON.stringify(last)}`)
    return last
  }
  await run('write')
  await run('export')
  await run('import', events * (0.2 + 0.6 * seededRandom(seed)()))
  const { skipped } = await run('import')
  const { compared, different } = await run('compare')
  Object.assign(figures, {
    'events compared': compared,
    'events imported before the kill': skipped,
    'MiB of lines': Math.round(statSync(join(directory, 'events.jsonl')).size / 2 ** 20),
  })
  const violations = [
    ...(different as string[]),
    ...(compared === events ? [] : [`${String(compared)} events`]),
  ]
  return { figures, violations }
}
