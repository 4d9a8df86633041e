/** An archive in a directory on its fourteenth day, at one write a second: the pauses of its store, and the slowest restore. */
import { execFile } from 'node:child_process'
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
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
  const limit = { peer: 'limit', promise: 'at most', target: 1 } as const
  const pause = { ...limit, unit: 'ms of CPU', peerValue: 100 }
  const restore = { ...limit, unit: 's' }
  const directory = await mkdtemp(join(tmpdir(), 'quorate-archive-age-'))
  try {
    await figureOf('prefill', directory)
    yield { row: 'longest pause in two hours', ...pause, value: await figureOf('run', directory) }
    yield { row: 'longest pause after a restart', ...pause, value: await figureOf('restart', directory) }
    yield {
      row: 'restore, 25 ms a request',
      ...restore,
      peerValue: 60,
      value: await figureOf('restore', directory),
    }
    yield {
      row: 'the same, with an outage of 45 s',
      ...restore,
      peerValue: 105,
      value: await figureOf('outage', directory),
    }
  } finally {
    // Node's own `rm` needs gigabytes for a million files.
    await promisify(execFile)('rm', ['-r', directory])
  }
}
