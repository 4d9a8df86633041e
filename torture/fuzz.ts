/** `pnpm fuzz frames` and `pnpm fuzz changes`: sends a node what no honest peer would. docs/testing.md describes them. */
import { changes } from './changes/command.ts'
import { frames } from './frames/command.ts'
import { main } from './runner/run.ts'

await main('pnpm fuzz', [frames, changes])
