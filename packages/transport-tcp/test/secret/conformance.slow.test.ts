import { runConformance } from '../support/run-conformance.ts'

runConformance('a secret', { secret: 'ab'.repeat(32) })
