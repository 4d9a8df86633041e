/**
 * The watch of one peer at one broker epoch, as a pure state machine: each event is the outcome of the last action. Decision 98 has the rules.
 *
 * | `contact` | `prompt` | meaning | a refusal, or a failure from `silentAtMs` on |
 * |---|---|---|---|
 * | no | no | the peer has not responded yet, or not since the last report | is ignored |
 * | yes | no | it has responded | causes the first report |
 * | yes | yes | the controller has prompted its heartbeat | causes the second report |
 */
import { assertInvariant } from '@quorate/base/internal'
import { longestHoldMs } from '../protocol/watch-api.ts'

export interface Watch {
  readonly contact?: Contact | undefined
  readonly prompt?: number | undefined
  /** Since the last response. */
  readonly failures: number
}

interface Contact {
  /** For how long the peer may leave each of the two attempts without a response. Infinity unless it has `peerTimeoutMs`. */
  readonly patienceMs: number
  readonly silentAtMs: number
}

export type WatchEvent =
  /** The peer has responded with its epoch. */
  | { readonly type: 'responded'; readonly peerTimeoutMs: number | null }
  /** No process listens at its address. */
  | { readonly type: 'refused' }
  /** Any other end of a request, including its timeout. */
  | { readonly type: 'failed' }
  /** The peer does not serve the request, or not to this server. */
  | { readonly type: 'declined' }
  | { readonly type: 'prompted'; readonly prompt: number }
  /** The controller has decided, or takes no reports. */
  | { readonly type: 'report-ended' }
  | { readonly type: 'report-failed' }
  | { readonly type: 'wait-over' }

export type WatchAction =
  /** It uses a new connection, unless the last request has had a response. */
  | { readonly type: 'ask'; readonly holdMs: number; readonly timeoutMs: number }
  | { readonly type: 'report'; readonly prompt: number | undefined }
  | { readonly type: 'wait'; readonly delayMs: number }
  | { readonly type: 'back-off'; readonly attempts: number; readonly maxMs: number }
  | { readonly type: 'end' }

export interface WatchStep {
  readonly watch: Watch
  readonly action: WatchAction
}

/** The time that a prompted server has for its heartbeat. It begins after the prompt's commit, so a slow controller does not shorten it. */
const answerMs = 200
/** It replaces a connection that has fallen silent. */
const requestTimeoutMs = 10_000
/** A timer can fire this much before the clock shows its delay. */
const timerSlackMs = 2

export const firstStep: WatchStep = {
  watch: { failures: 0 },
  action: { type: 'ask', holdMs: 0, timeoutMs: requestTimeoutMs },
}

export function step(watch: Watch, event: WatchEvent & { readonly nowMs: number }): WatchStep {
  const { contact, prompt, failures } = watch
  const { nowMs } = event
  switch (event.type) {
    case 'responded': {
      const { peerTimeoutMs } = event
      const holdMs = peerTimeoutMs === null ? longestHoldMs : peerTimeoutMs / 8
      // A silent peer misses two requests, with `answerMs` between them.
      const patienceMs = ((peerTimeoutMs ?? Infinity) - answerMs) / 2
      return ask(
        { contact: { patienceMs, silentAtMs: nowMs + holdMs + patienceMs }, failures: 0 },
        holdMs,
        nowMs,
      )
    }
    case 'refused':
    case 'failed': {
      const isGone = contact !== undefined && (event.type === 'refused' || nowMs >= contact.silentAtMs)
      return isGone ? { watch, action: { type: 'report', prompt } } : backOff(watch)
    }
    case 'declined':
      return { watch, action: { type: 'end' } }
    case 'prompted': {
      assertInvariant(contact !== undefined, 'only a peer that has responded is reported')
      const next = { ...contact, silentAtMs: nowMs + answerMs + contact.patienceMs }
      return {
        watch: { contact: next, prompt: event.prompt, failures },
        action: { type: 'wait', delayMs: answerMs },
      }
    }
    case 'report-ended':
      return backOff({ failures })
    case 'report-failed':
      return backOff(watch)
    case 'wait-over':
      return ask(watch, 0, nowMs)
  }
}

function ask(watch: Watch, holdMs: number, nowMs: number): WatchStep {
  const leftMs = (watch.contact?.silentAtMs ?? Infinity) - nowMs
  // The time can be over without an attempt, as after a pause of this process.
  const timeoutMs =
    leftMs === Infinity ? holdMs + requestTimeoutMs : Math.max(leftMs + timerSlackMs, answerMs)
  return { watch, action: { type: 'ask', holdMs, timeoutMs } }
}

/** The longest backoff adds to the time that a death goes unnoticed. */
function backOff(watch: Watch): WatchStep {
  const { contact, failures } = watch
  const maxMs = contact === undefined ? 5_000 : contact.patienceMs === Infinity ? 1_000 : 100
  return {
    watch: { ...watch, failures: failures + 1 },
    action: { type: 'back-off', attempts: failures, maxMs },
  }
}
