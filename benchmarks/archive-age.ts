/** An archive in a directory on its fourteenth day, at one write a second: the pauses of its store, and the slowest restore. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { inDirectory } from './event-store/emmett.ts'
import type { Benchmark } from './table.ts'

const program = join(import.meta.dirname, 'archive', 'aged.ts')

async function figureOf(step: string, directory: string): Promise<number> {
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--max-old-space-size=256',
    program,
    step,
    directory,
  ])
  return Number(stdout)
}

export const benchmark: Benchmark = async function* () {
  const limit = { peer: 'the limit', promise: 'at most', target: 1 } as const
  const pause = { ...limit, unit: 'ms of CPU', peerValue: 100 }
  const restore = { ...limit, unit: 's' }
  yield* await inDirectory(async (directory) => {
    await figureOf('prefill', directory)
    return [
      { row: 'longest pause in two hours', ...pause, value: await figureOf('run', directory) },
      { row: 'longest pause after a restart', ...pause, value: await figureOf('restart', directory) },
      {
        row: 'restore, 25 ms a request',
        ...restore,
        peerValue: 60,
        value: await figureOf('restore', directory),
      },
      {
        row: 'the same, 45 s of them away',
        ...restore,
        peerValue: 105,
        value: await figureOf('outage', directory),
      },
    ]
  })
}
