import { clusterFlags } from '../campaign/options.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { choice, ignored, integer, positive } from '../runner/flags.ts'
import { runService } from './campaign.ts'

export const service = defineCampaign({
  name: 'service',
  help: `Runs a shop with every feature of the store under deployments, new addresses and replaced disks.
Needs SeaweedFS. Fails if writes stop for more than 10 s, a problem is false or missing, or an acknowledged write is lost.`,
  flags: {
    ...clusterFlags,
    nodes: ignored(3),
    minutes: positive(20, 'how long faults are injected'),
    log: choice(['quorum', 'postgresql'], 'what keeps the log'),
  },
  run: runService,
})

export const serviceMailOutage = defineCampaign({
  name: 'service --mail-outage',
  help: `Runs the shop under eight orders a second, while its mail service is away and one call for a deadline hangs.
Needs SeaweedFS. Fails if more than 10 events are parked, another mail is not sent, another deadline is 5 s late, or a
problem is false or missing.`,
  flags: { ...service.flags, minutes: integer(5, 'how long the mail service is away', { least: 2 }) },
  run: (options) => runService({ ...options, hasMailOutage: true }),
})
