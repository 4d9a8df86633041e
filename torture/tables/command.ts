import { defineCampaign } from '../runner/campaign.ts'
import { ignored, integer, seedFlag } from '../runner/flags.ts'
import { runFaults } from './faults.ts'
import { runLarge } from './large.ts'

export const tables = defineCampaign({
  name: 'tables',
  help: `Kills a node while it writes and builds disk tables, and damages their files.
Fails at the first row that is wrong or missing.`,
  flags: {
    kills: integer(300, 'kills of a writing node; a third as many hit a bulk build', { least: 0 }),
    corruptions: integer(1_000, 'corruptions of a table file', { least: 0 }),
    seed: seedFlag,
    rows: ignored(),
  },
  run: async (options) => ({ figures: await runFaults(options.directory, options), violations: [] }),
})

export const tablesLarge = defineCampaign({
  name: 'tables --large',
  help: `Takes a large disk table through its life, with a heap of 256 MiB.
A node loads the rows, updates a tenth, deletes a tenth, is killed, reopens, backs up, restores, and lets a second node
join. Fails if a step fails or a row is wrong.`,
  flags: {
    rows: integer(10_000_000, 'rows in the table', { least: 0 }),
    kills: ignored(),
    corruptions: ignored(),
    seed: ignored(),
  },
  run: async ({ directory, rows, report }) => ({
    figures: await runLarge(directory, rows, report),
    violations: [],
  }),
})
