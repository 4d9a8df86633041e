/**
 * Overloads one broker that has a heap of 256 MiB. Needs Linux and 2 GB of disk:
 *
 *     pnpm torture kafka --overload [--scale N] [--batches N] [--batch-bytes N] [--heap-mb N] [--json]
 *
 * Batches have 1 MB divided by the scale. Clients and broker share one kernel, which drops packets once the waiting batches exceed
 * `net.ipv4.tcp_mem`.
 *
 * Exits with 1 if a healthy client gets an error, a batch is lost, or resident memory exceeds the documented limit.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { printRows } from '../../rows.ts'
import { runOverload } from './campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    overload: { type: 'boolean' },
    scale: { type: 'string', default: '1' },
    batches: { type: 'string', default: '4' },
    'batch-bytes': { type: 'string' },
    'heap-mb': { type: 'string', default: '256' },
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)
const [scale, batches] = [Number(values.scale), Number(values.batches)]
const batchBytes = Number(values['batch-bytes'] ?? Math.ceil(1_000_000 / scale))
const heapMb = Number(values['heap-mb'])
if (
  ![scale, batches, batchBytes, heapMb].every((value) => Number.isSafeInteger(value) && value > 0) ||
  scale > 12
) {
  report(
    '--batches, --batch-bytes and --heap-mb must be positive integers, and --scale an integer from 1 to 12',
  )
  process.exit(1)
}

const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`kafka overload: after a failure, the data and logs remain in ${directory}`)
const { figures, violations } = await runOverload({ scale, batches, batchBytes, heapMb, directory, report })
printRows(
  { ...figures, violations: violations.length },
  values.json ? { scale, batches, batchBytes, heapMb } : undefined,
)
for (const violation of new Set(violations)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
