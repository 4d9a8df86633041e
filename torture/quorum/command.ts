import { clusterFlags } from '../campaign/options.ts'
import { saveViolations } from '../campaign/violations.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { toggle } from '../runner/flags.ts'
import { runCampaign } from './campaign.ts'

export const quorum = defineCampaign({
  name: 'quorum',
  help: `Breaks the processes of a key-value store on Raft, and judges what its clients saw.
Fails if a write is lost or out of order, or if the outcome of 1 % of the calls is unknown.`,
  flags: { ...clusterFlags, pipelined: toggle('the voters set `pipelinesFetches`') },
  async run(options) {
    const result = await runCampaign(options)
    const { outcomes, operations, violations } = result
    const unknownPercent = Number(((outcomes.unknown * 100) / operations).toFixed(2))
    const broken = (rule: string): number => violations.filter((violation) => violation.rule === rule).length
    const figures = {
      operations,
      done: outcomes.done,
      'condition did not hold': outcomes.conflict,
      'refused, certainly not done': outcomes.refused,
      unknown: outcomes.unknown,
      'unknown %': unknownPercent,
      SIGKILL: result.kills,
      'SIGSTOP and SIGCONT': result.stops,
      restarts: result.restarts,
      'of these at the leader': result.leaders,
      transfers: result.transfers,
      'longest time without an operation, ms': Math.round(result.longestGapMs),
      'acknowledged and lost': broken('lost'),
      'refused and done': broken('refused and done'),
      'out of order': broken('out of order'),
      'not linearizable': broken('not linearizable'),
    }
    const lines = saveViolations(options.directory, violations, (violation) => violation.operations)
    if (unknownPercent >= 1) lines.push(`the outcome of ${unknownPercent} % of the calls is unknown`)
    return { figures, violations: lines }
  },
})
