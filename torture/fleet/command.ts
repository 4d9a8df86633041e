import { clusterFlags } from '../campaign/options.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { choice, integer } from '../runner/flags.ts'
import { runCampaign } from './campaign.ts'

export const fleet = defineCampaign({
  name: 'fleet',
  help: `Breaks the members of a fleet, whose units write to a resource that checks tokens.
The members are voters, an observer and two clients; on PostgreSQL, nodes and two clients. Fails if two calls of work overlap
on a unit, a graceful stop pauses a unit for a second, a kill pauses one for the session timeout and two seconds, a healthy
member is fenced, or the fleet does not settle.`,
  flags: {
    nodes: integer(3, 'voters', { least: 3 }),
    minutes: clusterFlags.minutes,
    log: choice(['quorum', 'postgresql'], 'what keeps the log'),
    sessionTimeoutMs: integer(10_000, 'the session timeout, which must cover a failover', { least: 1_000 }),
    seed: clusterFlags.seed,
  },
  async run(options) {
    const { episodes, resource, violations } = await runCampaign(options)
    const kinds = Map.groupBy(episodes, ({ fault, target }) => `${fault}, ${target}`)
    for (const kind of [...kinds.keys()].toSorted()) {
      const same = kinds.get(kind)!
      const { fault, target, limitMs } = same[0]!
      options.addRow({
        fault,
        target,
        count: same.length,
        'longest pause, ms': Math.max(...same.map(({ pauseMs }) => pauseMs)),
        'limit, ms': limitMs === Infinity ? 'none' : limitMs,
      })
    }
    const figures = {
      faults: episodes.filter(({ fault }) => fault !== 'restart').length,
      'starts of units': resource.starts,
      'writes accepted': resource.accepted,
      'late writes refused': resource.refused,
      overlaps: resource.overlaps.size,
    }
    return { figures, violations }
  },
})
