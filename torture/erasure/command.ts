import { defineCampaign } from '../runner/campaign.ts'
import { ignored, integer } from '../runner/flags.ts'
import { runPurging } from './purging.ts'
import { runShedding } from './shedding.ts'

export const erasure = defineCampaign({
  name: 'erasure',
  help: `Purges a quarter of a history and then all of it, under the writes of 100 callers.
Fails if an event is lost or comes back, if time or disk space grow faster than the history, if the live heap grows, or
if the writes lose more than half their rate. That rate is compared with the 15 seconds before and after the purge, both
per second and per CPU second of the nodes. If the nodes' use of a core differs between those periods, other load has
distorted the first.`,
  flags: {
    nodes: integer(1, 'voters'),
    events: integer(undefined, 'events (default: ten million on one node, a million on several)'),
    updates: ignored(),
  },
  run: ({ nodes, events = nodes === 1 ? 10_000_000 : 1_000_000, directory, report }) =>
    runPurging(directory, { events, nodeCount: nodes, report }),
})

export const shedding = defineCampaign({
  name: 'erasure --shedding',
  help: `Updates 100 rows again and again beside a few events, each of 1 KB.
Fails if an event changes, or if the directory ever exceeds the bound in docs/erasure.md.`,
  flags: {
    updates: integer(1_000_000, 'updates of rows'),
    events: integer(10_000, 'events'),
    nodes: ignored(),
  },
  run: ({ directory, updates, events }) => runShedding(directory, updates, events),
})
