import { z } from 'zod'
import { pages } from '../client/pages.ts'
import { ServerError } from '../errors.ts'
import { renderTable } from '../render/table.ts'
import type { Controllers } from './controllers.ts'

/** What `brokers can-stop --json` prints. */
export const canStopOutput = z.strictObject({
  brokerId: z.int(),
  canStop: z.boolean(),
  partitions: z.array(
    z.strictObject({
      topic: z.string(),
      partition: z.int(),
      inSync: z.array(z.int()),
      effect: z.enum(['offline', 'underMinIsr']),
    }),
  ),
})
type CanStop = z.output<typeof canStopOutput>

/** The partitions that need a broker now. @throws BROKER_ID_NOT_REGISTERED */
export async function canStop({ execute }: Controllers, brokerId: number): Promise<CanStop> {
  const partitions: CanStop['partitions'] = []
  for await (const page of pages((input) => execute.describeBrokerStop(input), { brokerId }))
    for (const { topic, partitionId, isr, effect } of page.partitions)
      partitions.push({ topic, partition: partitionId, inSync: [...isr], effect })
  return { brokerId, canStop: partitions.length === 0, partitions }
}

const effects = { offline: 'lose its leader', underMinIsr: 'be below min.insync.replicas' } as const

export function canStopView({ brokerId, partitions }: CanStop): string {
  if (partitions.length === 0) return `no partition needs broker ${brokerId}`
  return renderTable(
    [{ title: 'topic' }, { title: 'partition', align: 'right' }, { title: 'in sync' }, { title: 'would' }],
    partitions.map(({ topic, partition, inSync, effect }) => [
      topic,
      partition,
      inSync.join(' '),
      effects[effect],
    ]),
  )
}

/** @throws STOP_UNSAFE */
export function failIfNeeded({ brokerId, partitions: { length } }: CanStop): void {
  if (length === 0) return
  throw new ServerError(
    'STOP_UNSAFE',
    `${length} ${length === 1 ? 'partition needs' : 'partitions need'} broker ${brokerId}`,
    `Wait until their other replicas are in sync, or run quorate brokers drain ${brokerId}`,
  )
}
