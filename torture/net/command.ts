/**
 * Sends a server peers that only cost it something:
 *
 *     pnpm torture net [--rounds N] [--share PERCENT] [--json]
 *
 * Ends with exit code 1 if a healthy client failed, or memory or descriptors did not come back.
 */
import { parseArgs } from 'node:util'
import { printRows } from '../rows.ts'
import { crowdServer } from './campaign.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '10' },
    share: { type: 'string', default: '100' },
    json: { type: 'boolean', default: false },
  },
})
const [rounds, share] = [Number(values.rounds), Number(values.share)]
if (!Number.isInteger(rounds) || rounds < 1 || !(share > 0)) {
  process.stderr.write('--rounds must be a positive integer, and --share above 0\n')
  process.exit(1)
}
const some = (count: number): number => Math.ceil((count * share) / 100)
const crowd = {
  idle: some(2_000),
  slow: some(500),
  halfSecure: some(200),
  deaf: some(20),
  vanishing: some(500),
}
process.stderr.write(`net: ${rounds} rounds of ${JSON.stringify(crowd)}\n`)

const result = await crowdServer(crowd, rounds)
const { before, after } = result
printRows(
  {
    'most descriptors at a time': result.mostDescriptors,
    'descriptors before': before.descriptors,
    'descriptors after': after.descriptors,
    'memory before, MB': Number((before.usedBytes / 1e6).toFixed(1)),
    'memory after, MB': Number((after.usedBytes / 1e6).toFixed(1)),
    'peers that were not closed': result.left,
    'requests of a healthy client': result.requests,
    'of these failed': result.failures,
    'its worst p99 of a round, ms': Number(result.worstP99Ms.toFixed(1)),
  },
  values.json ? { rounds, ...crowd } : undefined,
)
const isBack = after.usedBytes <= 1.1 * before.usedBytes && after.descriptors <= 1.1 * before.descriptors
if (!isBack || result.failures > 0 || result.left > 0) process.exitCode = 1
