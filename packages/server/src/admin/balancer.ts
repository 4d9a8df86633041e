import { errorCode } from '@quorate/base'
import { z } from 'zod'
import type { Controllers } from './controllers.ts'

/** What the `balancer` commands print with `--json`. */
export const balancerOutput = z.strictObject({
  state: z.enum(['off', 'idle', 'moving', 'paused', 'stalled']),
  /** The cause of a stall, or what the balancer waits for. */
  message: z.string().nullable(),
  paused: z.boolean(),
  /** The balancer's running reassignments. */
  moving: z.int(),
  drainedBrokers: z.array(z.int()),
  exemptTopics: z.array(z.string()),
})
type BalancerOutput = z.output<typeof balancerOutput>

/** Pauses or resumes the balancer. */
export async function pauseBalancer({ execute }: Controllers, paused: boolean): Promise<BalancerOutput> {
  await execute.alterBalancer({ paused })
  return execute.describeBalancer()
}

/** Starts or ends the exemption of a topic. @param warn - is told if the topic does not exist */
export async function exemptTopic(
  { execute }: Controllers,
  name: string,
  exempt: boolean,
  warn: (warning: string) => void,
): Promise<BalancerOutput> {
  await execute.alterBalancer({ topics: [{ name, exempt }] })
  try {
    if (exempt) await execute.describeTopics({ topics: [name] })
  } catch (error) {
    if (errorCode(error) === 'UNKNOWN_TOPIC_OR_PARTITION')
      warn(`topic ${name} does not exist; it is exempt once it is created`)
    else if (errorCode(error) !== 'STORE_NOT_AUTHORIZED') throw error
  }
  return execute.describeBalancer()
}

/** The state, with its cause. */
export function balancerLine({ state, message, paused }: BalancerOutput): string {
  if (state === 'off' && paused) return 'the balancer is off, and would start paused'
  return `the balancer is ${state}${message === null ? '' : `: ${message}`}`
}

export function balancerView(status: BalancerOutput): string {
  return [
    balancerLine(status),
    `running moves: ${status.moving}`,
    `drained brokers: ${status.drainedBrokers.join(', ') || 'none'}`,
    `exempt topics: ${status.exemptTopics.join(', ') || 'none'}`,
  ].join('\n')
}
