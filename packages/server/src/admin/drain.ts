import { sleep } from '@quorate/base'
import { z } from 'zod'
import { pages } from '../client/pages.ts'
import { ServerError } from '../errors.ts'
import { balancerLine } from './balancer.ts'
import type { Controllers } from './controllers.ts'
import type { Waiting } from './waiting.ts'

/** What `brokers drain --json` prints. */
export const drainOutput = z.strictObject({
  brokerId: z.int(),
  drained: z.boolean(),
  /** Those that the broker still has. */
  replicas: z.int(),
})
type Drain = z.output<typeof drainOutput>

const byHand = 'quorate reassign plan > moves.json, and then quorate reassign start moves.json'
const pollIntervalMs = 1_000

/**
 * Starts or ends the drain of a broker.
 *
 * @param warn - is told if the balancer may not move the replicas
 * @throws BROKER_ID_NOT_REGISTERED
 */
export async function drainBroker(
  controllers: Controllers,
  brokerId: number,
  drained: boolean,
  warn: (warning: string) => void,
): Promise<Drain> {
  await controllers.execute.alterBrokerDrain({ brokerId, drained })
  const replicas = await replicasOn(controllers, brokerId)
  if (drained && replicas > 0) {
    const status = await controllers.execute.describeBalancer()
    if (status.state === 'off') warn(`the balancer is off; to move the replicas, run ${byHand}`)
    else if (status.state === 'paused' || status.state === 'stalled') warn(balancerLine(status))
  }
  return { brokerId, drained, replicas }
}

/**
 * Waits until a drained broker has no replica.
 *
 * @param warn - is told of each new pause or stall of the balancer, which the wait outlasts
 * @throws DRAIN_INCOMPLETE if the drain is undone, or if neither a balancer nor a reassignment runs
 */
export async function waitForDrain(
  controllers: Controllers,
  brokerId: number,
  { clock, signal, report }: Waiting,
  warn: (warning: string) => void,
): Promise<Drain> {
  let previous: string | undefined
  for (;;) {
    const startMs = clock.now()
    const status = await controllers.execute.describeBalancer()
    // Read before the replicas, because the last reassignment can end between the two requests.
    const isUnattended =
      status.state === 'off' && (await controllers.execute.describeCluster()).reassigning === 0
    const replicas = await replicasOn(controllers, brokerId)
    if (!status.drainedBrokers.includes(brokerId))
      throw new ServerError(
        'DRAIN_INCOMPLETE',
        `the drain of broker ${brokerId} was undone`,
        'Keep the broker running, or drain it again',
      )
    if (replicas === 0) return { brokerId, drained: true, replicas }
    const left = `broker ${brokerId} still has ${counted(replicas)}`
    if (isUnattended)
      throw new ServerError('DRAIN_INCOMPLETE', `${left}, and the balancer is off`, `Run ${byHand}`)
    const line = balancerLine(status)
    if ((status.state === 'paused' || status.state === 'stalled') && line !== previous) warn(line)
    previous = line
    report(`${left}; the balancer is ${status.state}`)
    // Each count scans all partitions, so a large cluster is asked less often.
    await sleep(
      clock,
      Math.min(Math.max(pollIntervalMs, 10 * (clock.now() - startMs)), 10 * pollIntervalMs),
      signal,
    )
  }
}

export function drainView({ brokerId, drained, replicas }: Drain): string {
  const state = drained ? (replicas === 0 ? 'drained' : 'draining') : 'not drained'
  return `broker ${brokerId} is ${state}, and has ${counted(replicas)}`
}

async function replicasOn({ execute }: Controllers, brokerId: number): Promise<number> {
  let count = 0
  for await (const { replicas } of pages((input) => execute.describeBrokerStop(input), { brokerId }))
    count += replicas
  return count
}

function counted(replicas: number): string {
  return `${replicas} ${replicas === 1 ? 'replica' : 'replicas'}`
}
