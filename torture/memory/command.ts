import { defineCampaign } from '../runner/campaign.ts'
import { integer } from '../runner/flags.ts'
import { fillHeaps } from './campaign.ts'

const mebibytes = (bytes: number): number => Number((bytes / 2 ** 20).toFixed(1))

export const memory = defineCampaign({
  name: 'memory',
  help: `Writes to three voters with small heaps until they refuse.
Fails if a voter ends, if none warns, if a row is lost over a restart, or if deletions do not make room again.`,
  flags: { heapMb: integer(128, "each voter's heap, in MiB", { least: 48 }) },
  async run({ heapMb, directory, addRow }) {
    const { stages, violations } = await fillHeaps(directory, heapMb)
    for (const { name, voters } of stages)
      addRow({
        stage: name,
        rows: voters[0]?.rows,
        'estimated MiB': mebibytes(Math.max(...voters.map(({ estimatedBytes }) => estimatedBytes))),
        'heap MiB of each voter': voters.map(({ heapBytes }) => mebibytes(heapBytes)).join(', '),
      })
    return { violations }
  },
})
