import { defineCampaign, violationsAmong } from '../runner/campaign.ts'
import { integer, seedFlag } from '../runner/flags.ts'
import { fuzzChanges } from './campaign.ts'

export const changes = defineCampaign({
  name: 'changes',
  help: `Sends a node damaged requests of a client's changes, and valid ones whose responses are never read.
Fails if it crashes, keeps more than 400 MB for them, or gives another client wrong rows.`,
  flags: { count: integer(100_000, 'damaged requests'), seed: seedFlag },
  async run({ count, seed }) {
    const { answered, crashes, errors, grownBytes, wrongRows } = await fuzzChanges({ count, seed })
    const figures = {
      answered,
      crashes,
      'memory kept, MB': Math.round(grownBytes / 1e6),
      'wrong rows': wrongRows,
    }
    const violations = violationsAmong([
      crashes > 0 && 'the node crashed',
      errors > 0 && 'the node could not find the changed rows',
      grownBytes > 400e6 && 'the node kept more than 400 MB',
      wrongRows > 0 && 'another client has wrong rows',
    ])
    return { figures, violations }
  },
})
