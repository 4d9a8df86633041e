import { systemClock } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { ClusterClient } from '@quorate/server'
import type { Image, Store } from '@quorate/store'
import type { Cluster } from './cluster.ts'
import type { Report } from './report.ts'
import { within } from './within.ts'

/** The state that all steps of the demonstration share. */
export interface Context {
  readonly cluster: Cluster
  /** Follows the metadata as a broker does, from inside the demonstration, and calls the active controller. */
  readonly store: Store<Controller>
  /** Queries individual nodes. */
  readonly client: ClusterClient
  readonly report: Report
  /** Aborts on Ctrl-C. */
  readonly stop: AbortSignal
}

/** Milliseconds no step may exceed. */
export const stepTimeoutMs = 120_000

/** Milliseconds that `step` takes. */
export async function timed(step: () => Promise<unknown>): Promise<number> {
  const startMs = systemClock.now()
  await step()
  return systemClock.now() - startMs
}

/** The id of the active controller, which proves that a majority follows it. */
export async function activeController({ store }: Context): Promise<number> {
  const leader = (await store.members.list()).find(({ isLeader }) => isLeader)
  if (leader === undefined) throw new Error('no controller is listed as the leader')
  return leader.id
}

/** Waits until the committed metadata satisfies `wanted`. `what` describes the condition for the timeout error. */
export function until(
  { store, stop }: Context,
  what: string,
  wanted: (image: Image<Controller>) => boolean,
): Promise<Image<Controller>> {
  return within(stepTimeoutMs, what, stop, async (signal) => {
    for await (const { image } of store.changes({ signal })) if (wanted(image)) return image
    throw new Error(`the metadata stream ended while waiting until ${what}`)
  })
}
