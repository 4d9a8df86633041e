/**
 * Sends a voter frames that no honest peer sends:
 *
 *     pnpm fuzz frames [--count N] [--seed S] [--json]
 *
 * Ends with exit code 1 if it crashed, kept more than 64 MB of them, or served others much worse meanwhile.
 */
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { printRows } from '../rows.ts'
import { fuzzFrames } from './campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '100000' },
    seed: { type: 'string', default: String(randomInt(1, 2 ** 31)) },
    json: { type: 'boolean', default: false },
  },
})
const [count, seed] = [Number(values.count), Number(values.seed)]
if (!Number.isInteger(count) || count < 1 || !Number.isInteger(seed)) {
  process.stderr.write('--count must be a positive integer, and --seed an integer\n')
  process.exit(1)
}
process.stderr.write(`frames: ${count}, seed ${seed}\n`)
const result = await fuzzFrames({
  count,
  seed,
  onRound: ({ frames, crashes, failures, grownBytes }) =>
    void process.stderr.write(
      `after ${frames}: ${crashes} crashes, ${failures} failures of another client, ${Math.round(grownBytes / 1e6)} MB kept\n`,
    ),
})
const grownMegabytes = result.grownBytes / 1e6
printRows(
  {
    frames: result.frames,
    answered: result.answered,
    'connections closed by the server': result.disconnected,
    crashes: result.crashes,
    'memory kept, MB': Math.round(grownMegabytes),
    'p99 of another client beside honest requests, ms': Number(result.honestP99Ms.toFixed(1)),
    'p99 of another client beside these, ms': Number(result.fuzzedP99Ms.toFixed(1)),
    'its requests that failed': result.failures,
  },
  values.json ? { count, seed } : undefined,
)
const isSlower = result.fuzzedP99Ms > 2 * result.honestP99Ms
if (result.crashes > 0 || grownMegabytes > 64 || isSlower || result.failures > 0) process.exitCode = 1
