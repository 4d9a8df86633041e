/**
 * The consensus core as a deterministic state machine: events in, effects out. Use it to write a driver other than `openRaft`.
 *
 * The driver of a {@link Core} must follow these rules:
 *
 * 1. Send `begin` first and once, with the voters that the log names.
 * 2. Perform effects in order, those of one step before those of the next. Send the events that they cause afterwards.
 * 3. Write to disk in order, and report each write with `written`, in order, only once it is durable. After a failed write the
 *    disk's state is unknown: discard the core, and start a new one from what the disk holds.
 * 4. Hold an effect with `after` until that write is durable. A vote that is sent and then forgotten can elect two leaders (Raft
 *    §5.1, "updated on stable storage before responding").
 * 5. Complete every `request` with one `response` or one `failure`, within its `timeoutMs`.
 * 6. Send `tick` no later than `deadlineMs`, which changes with every step. `now` must never decrease.
 * 7. While `hasUntoldCommits` is true, send `settled` once the effects are performed and nothing is left to propose.
 * 8. Send `propose`, `read`, `transfer` and `change-voters` only while the core's `role` is leader.
 * 9. With `pipelinesFetches`, send `batches-sent` after answering a `reply-batches` whose response has a `stream`. The core then serves
 *    the streams of other voters. It still sends one fetch at a time.
 *
 * Breaking a rule violates Raft's guarantees or throws an `InvariantError`, after which the core must not be used again.
 *
 * @packageDocumentation
 */
export { Core } from './core/core.ts'
export type { StepTime } from './core/core.ts'
export type { CoreConfig } from './core/config.ts'
export type * from './core/effects.ts'
export type * from './core/events.ts'
export type { LogStart } from './core/state/log-view.ts'
export type { ReplicaStart } from './core/state/replica.ts'
export type { ReplicaProgress } from './core/state/roles.ts'
export type { VoterHistoryStart, VotersAt } from './core/voters/voter-history.ts'
export { coreConfig } from './options.ts'
export type { CoreOptions } from './options.ts'
