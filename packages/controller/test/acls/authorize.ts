import { parseArgs } from 'node:util'
import { compareDecisions } from './decisions.ts'

/** `pnpm authorize`: has random questions decided, and compares them with the rules as a table. */
const { values } = parseArgs({
  options: { cases: { type: 'string', default: '1000000' }, seed: { type: 'string', default: '1' } },
})

const { allowed, denied } = compareDecisions(Number(values.cases), Number(values.seed))
console.log(`${allowed} allowed, ${denied} denied: all match the table`)
