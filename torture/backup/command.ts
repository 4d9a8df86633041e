import { defineCampaign } from '../runner/campaign.ts'
import { integer, seedFlag } from '../runner/flags.ts'
import { runCampaign } from './campaign.ts'

export const backup = defineCampaign({
  name: 'backup',
  help: `Backs up a large store under writes, and kills backups and a restore midway.
Fails if a write is lost, an image is inconsistent, or memory grows by three times the image.`,
  flags: {
    rows: integer(1_000_000, 'rows in the store', { least: 100_000 }),
    kills: integer(3, 'backups to kill', { least: 0 }),
    seed: seedFlag,
  },
  run: runCampaign,
})
