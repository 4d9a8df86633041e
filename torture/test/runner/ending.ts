/** Campaigns that end in ways that only a process of its own can show. */
import { defineCampaign } from '../../runner/campaign.ts'
import { choice } from '../../runner/flags.ts'
import { main } from '../../runner/run.ts'

const ending = defineCampaign({
  name: 'ending',
  help: 'Ends as its flag says.',
  flags: { end: choice(['pass', 'violate', 'throw-later', 'stall'], 'how it ends') },
  async run({ end }) {
    if (end === 'throw-later') setImmediate(() => void Promise.reject(new Error('in the background')))
    if (end === 'throw-later' || end === 'stall') await new Promise(() => undefined)
    // Stands for a client that is still retrying.
    setInterval(() => undefined, 1_000)
    return { violations: end === 'violate' ? ['a lost write'] : [] }
  },
})

await main('pnpm torture', [ending])
