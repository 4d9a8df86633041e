// Sends mutated Kafka requests, and then requests that fill the limits, to brokers that it starts itself with a heap of 256 MiB.
import { parseArgs } from 'node:util'
import { fill } from './fill.ts'
import { fuzz } from './fuzz.ts'

const { values } = parseArgs({
  options: {
    requests: { type: 'string', default: '1000000' },
    seed: { type: 'string', default: '1' },
    fill: { type: 'string', default: '' },
  },
})
const [total, firstSeed] = [Number(values.requests), Number(values.seed)]
if (!Number.isInteger(total) || total < 0 || !Number.isInteger(firstSeed))
  throw new TypeError('--requests must be an integer of at least 0, and --seed an integer')

const roundSize = 50_000
let problemCount = 0
for (let sent = 0, seed = firstSeed; sent < total; sent += roundSize, seed++) {
  const requests = Math.min(roundSize, total - sent)
  const { answered, closed, waiting, problems } = await fuzz({ seed, requests })
  console.log(`seed ${seed}: ${answered} answered, ${closed} closed, ${waiting} left waiting`)
  for (const problem of problems) console.log(problem)
  problemCount += problems.length
}
console.log(`${total} mutated requests, ${problemCount} problems`)

const filled = await fill(new RegExp(values.fill), console.log)
const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20)
for (const problem of filled.problems) console.log(problem)
console.log(
  `${filled.requests} filled requests, ${filled.answered} answered, ${filled.problems.length} problems; ` +
    `largest response ${mebibytes(filled.largestResponseBytes)} MiB, peak memory ${mebibytes(filled.peakBytes)} MiB`,
)
process.exitCode = problemCount + filled.problems.length === 0 ? 0 : 1
