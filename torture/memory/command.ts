/**
 * `pnpm torture memory [--heap-mb N]`: writes to three voters with small heaps until they refuse. It fails if a voter ends, if
 * none warns, if a row is lost over a restart, or if deletions do not make room again.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import Table from 'cli-table3'
import { fillHeaps } from './campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: { 'heap-mb': { type: 'string', default: '128' } },
})
const heapMb = Number(values['heap-mb'])
if (!Number.isInteger(heapMb) || heapMb < 48)
  throw new TypeError(`--heap-mb must be an integer from 48, not ${values['heap-mb']}`)

const path = mkdtempSync(join(tmpdir(), 'quorate-memory-'))
try {
  const { stages, violations } = await fillHeaps(path, heapMb)
  const table = new Table({
    head: ['stage', 'rows', 'estimated MiB', 'heap MiB of each voter'],
    style: { head: [], border: [], compact: true },
  })
  const mebibytes = (bytes: number): string => (bytes / 2 ** 20).toFixed(1)
  for (const { name, voters } of stages) {
    const estimated = Math.max(...voters.map(({ estimatedBytes }) => estimatedBytes))
    table.push([
      name,
      voters[0]?.rows,
      mebibytes(estimated),
      voters.map(({ heapBytes }) => mebibytes(heapBytes)).join(', '),
    ])
  }
  process.stdout.write(`${table.toString()}\n${violations.join('\n') || 'no violations'}\n`)
  if (violations.length > 0) process.exitCode = 1
} finally {
  rmSync(path, { recursive: true, force: true })
}
