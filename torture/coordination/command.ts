import { clusterFlags } from '../campaign/options.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { runCampaign } from './campaign.ts'

export const coordination = defineCampaign({
  name: 'coordination',
  help: `Breaks the instances of a service that uses locks, settings and a scheduled task.
Some instances vote, and four observe. Fails if a write is out of token order, a setting is not linearizable, or a
scheduled run happens twice or is missed without a crash.`,
  flags: clusterFlags,
  async run(options) {
    const { file, runs, settings, violations, ...faults } = await runCampaign(options)
    const outcomes = (outcome: string): number => settings.filter((call) => call.outcome === outcome).length
    const broken = (begin: string): number =>
      violations.filter((violation) => violation.startsWith(begin)).length
    const figures = {
      'holders of the lock': file.holders,
      'writes to the file': file.accepted,
      'late writes refused': file.refused,
      'settings changed': outcomes('done'),
      'settings that were others by then': outcomes('conflict'),
      'settings of unknown outcome': outcomes('unknown'),
      'seconds with a run': runs.runs,
      'seconds missed: the winner died': runs.missed - runs.unexplained,
      SIGKILL: faults.kills,
      'SIGSTOP and SIGCONT': faults.stops,
      restarts: faults.restarts,
      'of these at the holder': faults.leaders,
      'writes out of order': broken('FILE'),
      'seconds with two runs': runs.twice,
      'seconds missed, and nobody died': runs.unexplained,
      'settings out of order, or not linearizable': broken('SETTINGS'),
    }
    return { figures, violations }
  },
})
