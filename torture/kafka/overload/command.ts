/**
 * Overloads one broker that has a heap of 256 MiB. Needs Linux, and 0.5 GB of disk for each batch and unit of scale:
 *
 *     pnpm torture kafka --overload [--scale N] [--batches N] [--json]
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
    json: { type: 'boolean', default: false },
  },
})
const report = (line: string): void => void process.stderr.write(`${line}\n`)
const [scale, batches] = [Number(values.scale), Number(values.batches)]
if (![scale, batches].every((value) => Number.isSafeInteger(value) && value > 0) || scale > 12) {
  report('--batches must be a positive integer, and --scale an integer from 1 to 12')
  process.exit(1)
}

const directory = await mkdtemp(join(tmpdir(), 'quorate-torture-'))
report(`kafka overload: after a failure, the data and logs remain in ${directory}`)
const { figures, violations } = await runOverload({ scale, batches, directory, report })
printRows({ ...figures, violations: violations.length }, values.json ? { scale, batches } : undefined)
for (const violation of new Set(violations)) report(violation)
if (violations.length === 0) await rm(directory, { recursive: true })
else process.exitCode = 1
