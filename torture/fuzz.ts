/** `pnpm fuzz frames`: sends a node what no honest peer would. docs/testing.md describes it. */
import { frames } from './frames/command.ts'
import { main } from './runner/run.ts'

await main('pnpm fuzz', [frames])
