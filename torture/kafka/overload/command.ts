import { defineCampaign } from '../../runner/campaign.ts'
import { integer } from '../../runner/flags.ts'
import { runOverload } from './campaign.ts'

export const kafkaOverload = defineCampaign({
  name: 'kafka --overload',
  help: `Overloads one broker that has a small heap.
Needs Linux and 2 GB of disk. Clients and broker share one kernel, which drops packets once the waiting batches exceed
net.ipv4.tcp_mem. Fails if a healthy client gets an error, a batch is lost, or resident memory exceeds the documented
limit.`,
  flags: {
    scale: integer(1, 'multiplies the number of clients', { most: 12 }),
    batches: integer(4, 'batches of each producer'),
    batchBytes: integer(undefined, 'the size of a batch (default: 1 MB divided by the scale)'),
    heapMb: integer(256, "the broker's heap, in MiB"),
  },
  async run(options) {
    const { scale, batchBytes = Math.ceil(1_000_000 / scale) } = options
    const { figures, violations } = await runOverload({ ...options, batchBytes })
    return { figures: { batchBytes, ...figures }, violations }
  },
})
