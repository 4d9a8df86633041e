/** `pnpm interop`: our checks with other projects' clients and tools, or with `--suites` the clients' own tests. */
import { main } from '../../runner/run.ts'
import { interopSuites } from '../suites/command.ts'
import { interopChecks } from './run-checks.ts'

await main('pnpm', [interopChecks, interopSuites], ['interop', ...process.argv.slice(2)])
