import { clusterFlags } from '../campaign/options.ts'
import { saveViolations } from '../campaign/violations.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { integer } from '../runner/flags.ts'
import { runCampaign } from './campaign.ts'

export const cluster = defineCampaign({
  name: 'cluster',
  help: `Breaks controllers, brokers and the links between them, and judges what clients were told.
Fails if a topic change is lost or repeated, images differ, or the cluster does not recover.`,
  flags: { ...clusterFlags, nodes: integer(3, 'controllers, and as many brokers') },
  async run(options) {
    const { calls, topics, violations, ...result } = await runCampaign(options)
    const outcomes = (outcome: string): number => calls.filter((call) => call.outcome === outcome).length
    const broken = (rule: string): number => violations.filter((violation) => violation.rule === rule).length
    const figures = {
      topics: topics.length,
      calls: calls.length,
      done: outcomes('done'),
      'refused, as too few brokers were there': outcomes('refused'),
      'failed, certainly not done': outcomes('failed'),
      'unknown, and read afterwards': outcomes('unknown'),
      SIGKILL: result.kills,
      'SIGSTOP and SIGCONT': result.stops,
      restarts: result.restarts,
      'of these at the active controller': result.leaders,
      'cuts of links': result.cuts,
      failovers: result.transfers,
      'offsets at which nodes were compared': result.images,
      'until all was well again, ms': Math.round(result.settledMs),
      'acknowledged and lost': broken('lost'),
      'carried out twice': broken('twice'),
      'refused and done': broken('refused and done'),
      'different metadata at one offset': broken('unequal images'),
      'not well again after 5 minutes': broken('not settled'),
      'ended by itself': broken('ended by itself'),
    }
    return {
      figures,
      violations: saveViolations(options.directory, violations, (violation) => violation.calls ?? []),
    }
  },
})
