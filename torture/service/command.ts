import { clusterFlags } from '../campaign/options.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { choice, ignored, positive } from '../runner/flags.ts'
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
