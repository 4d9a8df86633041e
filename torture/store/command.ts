import { clusterFlags } from '../campaign/options.ts'
import { saveViolations } from '../campaign/violations.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { choice } from '../runner/flags.ts'
import { runCampaign } from './campaign.ts'

export const store = defineCampaign({
  name: 'store',
  help: `Breaks the processes of a store, and judges what clients at every node saw.
It also kills PostgreSQL or etcd, if one keeps the log. Fails if a command is lost, repeated, late or not linearizable.`,
  flags: { ...clusterFlags, log: choice(['quorum', 'postgresql', 'etcd'], 'what keeps the log') },
  async run(options) {
    const { calls, violations, ...faults } = await runCampaign(options)
    const outcomes = (outcome: string | undefined): number =>
      calls.filter(({ reply }) => reply?.outcome === outcome).length
    const broken = (rule: string): number => violations.filter((violation) => violation.rule === rule).length
    const figures = {
      calls: calls.length,
      done: outcomes('done'),
      'refused by the command': outcomes('refused'),
      'failed, certainly not done': outcomes('failed'),
      'unknown, and read afterwards': outcomes('unknown'),
      'process gone, and read afterwards': outcomes(undefined),
      SIGKILL: faults.kills,
      'SIGSTOP and SIGCONT': faults.stops,
      restarts: faults.restarts,
      'of these at the leader': faults.leaders,
      transfers: faults.transfers,
      'failures of the engine': faults.engineFailures,
      'longest call, ms': Math.round(
        calls.reduce((most, { reply }) => Math.max(most, reply?.tookMs ?? 0), 0),
      ),
      'acknowledged and lost': broken('lost'),
      'carried out twice': broken('twice'),
      'refused and done': broken('refused and done'),
      'later than the bound': broken('late'),
      'answered before it was seen': broken('not seen'),
      'unknown after reading': broken('unknown'),
      'out of order': broken('out of order'),
      'not linearizable': broken('not linearizable'),
    }
    return {
      figures,
      violations: saveViolations(options.directory, violations, (violation) => violation.calls),
    }
  },
})
