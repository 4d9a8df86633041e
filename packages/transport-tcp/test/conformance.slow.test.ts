import { runConformance } from './support/run-conformance.ts'

runConformance('TCP')
