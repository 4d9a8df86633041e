import { defineCampaign, violationsAmong } from '../runner/campaign.ts'
import { integer, seedFlag } from '../runner/flags.ts'
import { fuzzFrames } from './campaign.ts'

export const frames = defineCampaign({
  name: 'frames',
  help: `Sends a voter frames that no honest peer sends.
Fails if it crashes, keeps more than 64 MB of them, or serves another client much worse meanwhile.`,
  flags: { count: integer(100_000, 'frames'), seed: seedFlag },
  async run({ count, seed, report }) {
    const result = await fuzzFrames({
      count,
      seed,
      onRound: ({ frames: sent, crashes, failures, grownBytes }) =>
        report(
          `after ${sent}: ${crashes} crashes, ${failures} failures of another client, ${Math.round(grownBytes / 1e6)} MB kept`,
        ),
    })
    const grownMegabytes = result.grownBytes / 1e6
    const figures = {
      frames: result.frames,
      answered: result.answered,
      'connections closed by the server': result.disconnected,
      crashes: result.crashes,
      'memory kept, MB': Math.round(grownMegabytes),
      'p99 of another client beside honest requests, ms': Number(result.honestP99Ms.toFixed(1)),
      'p99 of another client beside these, ms': Number(result.fuzzedP99Ms.toFixed(1)),
      'its requests that failed': result.failures,
    }
    const violations = violationsAmong([
      result.crashes > 0 && 'the voter crashed',
      grownMegabytes > 64 && 'the voter kept more than 64 MB',
      result.fuzzedP99Ms > 2 * result.honestP99Ms && 'the p99 of another client more than doubled',
      result.failures > 0 && 'requests of another client failed',
    ])
    return { figures, violations }
  },
})
