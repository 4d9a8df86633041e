import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import {
  drainedBrokers,
  drains,
  exemptions,
  lastStatus,
  ownMoves,
  pause,
  rooms,
} from '../../state/balancer-rows.ts'
import { cluster } from '../../state/cluster.ts'
import { topicNameFault } from '../../topic-name.ts'
import type { Settings } from '../settings.ts'

/** The balancer reads all exemptions in each run. */
const maxExemptions = 1_000

/**
 * Starts or ends the drain of a broker. Plans move all replicas off a drained broker, and new partitions avoid it where they can.
 * The drain outlasts restarts, and ends when the broker is unregistered.
 *
 * Refuses with BROKER_ID_NOT_REGISTERED.
 */
export const alterBrokerDrain = command(
  cluster,
  { brokerId: z.int(), drained: z.boolean() },
  (tx, { brokerId, drained }) => {
    if (!tx.brokers.has(brokerId) && (drained || drains.get(tx, brokerId) === undefined))
      return refuse('BROKER_ID_NOT_REGISTERED', { message: `broker ${brokerId} is not registered` })
    return drained ? drains.set(tx, brokerId, true) : drains.delete(tx, brokerId)
  },
)

/**
 * Pauses or resumes the balancer, and exempts topics from all plans. Running reassignments continue. Resuming also lets it
 * try the brokers again on which a copy did not fit.
 *
 * Refuses with INVALID_TOPIC_EXCEPTION, or with POLICY_VIOLATION if over 1,000 topics would be exempt.
 */
export const alterBalancer = command(
  cluster,
  {
    paused: z.boolean().optional(),
    /** An exemption belongs to the name, so it can precede the topic, and outlasts it. */
    topics: z
      .array(z.object({ name: z.string().max(249), exempt: z.boolean() }))
      .max(maxExemptions)
      .default([]),
  },
  (tx, { paused, topics }) => {
    if (paused === true) pause.set(tx, '', true)
    if (paused === false) {
      pause.delete(tx)
      for (const id of rooms.keys(tx))
        if (rooms.get(tx, id)!.isLow) rooms.set(tx, id, { isLow: true, neededBytes: 0 })
        else rooms.delete(tx, id)
    }
    for (const { name, exempt } of topics) {
      const message = topicNameFault(name)
      if (message !== undefined) return refuse('INVALID_TOPIC_EXCEPTION', { message })
      if (exempt) exemptions.set(tx, name, true)
      else exemptions.delete(tx, name)
    }
    if (exemptions.keys(tx).length <= maxExemptions) return undefined
    return refuse('POLICY_VIOLATION', { message: `at most ${maxExemptions} topics can be exempt` })
  },
)

/**
 * Returns the balancer's `state` as of its last run, with the drains and exemptions. `message` has the cause of a stall, or what
 * the balancer waits for. The state is `off` on a node without the balancer, so call it with `execute`.
 */
export const describeBalancer = ({ balancer }: Settings) =>
  command(cluster, {}, (tx) => {
    const paused = pause.get(tx) === true
    const logged = lastStatus.get(tx)
    const status = balancer && !paused && logged?.state !== 'paused' ? logged : undefined
    const state: 'off' | 'idle' | 'moving' | 'paused' | 'stalled' = balancer
      ? (status?.state ?? (paused ? 'paused' : 'idle'))
      : 'off'
    return {
      state,
      message: status?.message ?? null,
      paused,
      /** The reassignments that it has started and not yet cleaned up. */
      moving: ownMoves.keys(tx).length,
      drainedBrokers: drainedBrokers(tx),
      exemptTopics: exemptions.keys(tx),
    }
  })
