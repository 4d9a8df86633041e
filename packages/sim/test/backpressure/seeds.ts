/** Runs the bursts of the seeds from 1 to its argument, and reports the first that fails as a test would. */
import { runBursts } from '../../src/client/bursts/scenario.ts'

let seed = 1
const fail = (error: unknown): never => {
  console.log(`not ok - seed ${seed}: ${(error as Error).message}`)
  process.exit(1)
}
process.on('uncaughtException', fail)
for (; seed <= Number(process.argv[2]); seed++) await runBursts(seed).catch(fail)
