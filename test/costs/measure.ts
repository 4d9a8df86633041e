/** Runs programs in a process of their own, because their timers and their disk are replaced. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import type { Case, Run } from './costs.ts'

export const programs: readonly string[] = readdirSync(join(import.meta.dirname, 'programs'))
  .map((file) => basename(file, '.ts'))
  .toSorted()

/** Nodes announce a limit that follows from the size of their heap. */
const heap = ['--max-old-space-size=2048', '--max-semi-space-size=32']

interface MeasureOptions {
  /** A copy of this directory in another checkout. */
  readonly directory?: string
  readonly processes?: number
  readonly signal?: AbortSignal
}

/** @returns the runs, in the order of `cases` */
export async function measure(
  cases: readonly Case[],
  { processes = 1, ...options }: MeasureOptions = {},
): Promise<Run[]> {
  const shares = Map.groupBy(cases, (_, index) => index % processes)
  const work = Array.from(shares.values(), (share) => inProcess(share, options))
  // Each removes its files before a failure is thrown.
  await Promise.allSettled(work)
  const runs = await Promise.all(work)
  return cases.map((_, index) => runs[index % processes]!.shift()!)
}

async function inProcess(
  cases: readonly Case[],
  { directory = import.meta.dirname, signal }: MeasureOptions,
): Promise<Run[]> {
  // LevelDB's syncs cost nothing in memory.
  const scratch = mkdtempSync(join(process.platform === 'linux' ? '/dev/shm' : tmpdir(), 'quorate-costs-'))
  try {
    writeFileSync(join(scratch, 'cases.json'), JSON.stringify(cases))
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [...heap, join(directory, 'worker.ts'), scratch],
      // A single thread performs the I/O in the order of the calls.
      { env: { ...process.env, NODE_OPTIONS: '', UV_THREADPOOL_SIZE: '1' }, maxBuffer: Infinity, signal },
    )
    return JSON.parse(stdout)
  } finally {
    rmSync(scratch, { recursive: true, force: true, maxRetries: 3 })
  }
}
