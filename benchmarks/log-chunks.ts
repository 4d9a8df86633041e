/** What chunks of 16 KiB cost a log set of `--gigabytes`, beside the default size. It needs Linux's /proc. */
import { join } from 'node:path'
import type { ChunkCosts } from './log/chunks-process.ts'
import { takeTurns } from './report/turns.ts'
import { type Benchmark, paired, repeated } from './table.ts'

const script = join(import.meta.dirname, 'log', 'chunks-process.ts')
const rows = [
  ['appendMs', 'sustained appends', 'ms of CPU'],
  ['writtenPerByte', 'written', 'bytes per byte'],
  ['openMs', 'opening', 'ms of CPU'],
  ['reclaimMs', 'reclaiming half of it', 'ms of CPU'],
] as const

export const benchmark: Benchmark = async function* ({ runs, gigabytes }) {
  const sides = [[String(16 * 1024)], []].map((size) => ({ script, args: [String(gigabytes), ...size] }))
  const results = await repeated(runs, () => takeTurns<ChunkCosts>(sides))
  for (const [key, row, unit] of rows)
    yield {
      row,
      unit,
      peer: 'the default size',
      ...paired(results.map(([small, usual]) => [small![key], usual![key]])),
    }
}
