import { defineCampaign, violationsAmong } from '../runner/campaign.ts'
import { integer, positive } from '../runner/flags.ts'
import { crowdServer } from './campaign.ts'

export const net = defineCampaign({
  name: 'net',
  help: `Opens thousands of silent, slow and abandoned connections to a server.
Fails if a healthy client fails, or if memory or descriptors stay in use.`,
  flags: {
    rounds: integer(10, 'crowds, one after the other'),
    share: positive(100, 'the size of a crowd, in percent'),
  },
  async run({ rounds, share }) {
    const some = (count: number): number => Math.ceil((count * share) / 100)
    const crowd = {
      idle: some(2_000),
      slow: some(500),
      halfSecure: some(200),
      deaf: some(20),
      vanishing: some(500),
    }
    const result = await crowdServer(crowd, rounds)
    const { before, after } = result
    const figures = {
      ...crowd,
      'most descriptors at a time': result.mostDescriptors,
      'descriptors before': before.descriptors,
      'descriptors after': after.descriptors,
      'memory before, MB': Number((before.usedBytes / 1e6).toFixed(1)),
      'memory after, MB': Number((after.usedBytes / 1e6).toFixed(1)),
      'peers that were not closed': result.left,
      'requests of a healthy client': result.requests,
      'of these failed': result.failures,
      'its worst p99 of a round, ms': Number(result.worstP99Ms.toFixed(1)),
    }
    const violations = violationsAmong([
      after.usedBytes > 1.1 * before.usedBytes && 'memory stayed in use',
      after.descriptors > 1.1 * before.descriptors && 'descriptors stayed in use',
      result.failures > 0 && 'requests of a healthy client failed',
      result.left > 0 && 'the server did not close every peer',
    ])
    return { figures, violations }
  },
})
