import { sleep } from '@quorate/base'
import type { JoinFleetOptions } from '@quorate/coordination'
import type { Call } from './checks/calls.ts'
import type { Host } from './host.ts'

const behaviours = [...Array<'runs'>(6).fill('runs'), 'slow', 'slow', 'early', 'throws'] as const
const startCounters = {
  voter: 'startsOnVoters',
  observer: 'startsOnObservers',
  client: 'startsOnClients',
} as const

/** The `work` of a member. It acts whenever its signal allows; some calls return late, return early or throw. */
export function workOf(host: Host, member: string, kind: keyof typeof startCounters) {
  const { site, clock, id } = host
  const { random, reach, calls, sessionTimeoutMs } = site
  const work: JoinFleetOptions['work'] = async (unit, { token, signal }) => {
    if (host.isDead) return
    const call: Call = { unit, token, signal, member, process: host, hasReturned: false }
    const behaviour = site.hasFaults ? random.pick(behaviours) : 'runs'
    site.trace(id, 'start', `${unit} with token ${token}, ${behaviour}`)
    site.check(() => calls.onStart(call, site.time.nowMs))
    reach[startCounters[kind]] += 1
    try {
      for (;;) {
        await sleep(clock, random.between(0, 0.5) * sessionTimeoutMs, signal).catch(() => undefined)
        if (signal.aborted) break
        site.check(() => calls.onAct(call))
        if (behaviour === 'early' || behaviour === 'throws') break
      }
      if (signal.aborted) {
        site.trace(id, 'stop', `${unit} with token ${token}`)
        reach.workReturnedLate += Number(behaviour === 'slow')
        await sleep(clock, random() * (behaviour === 'slow' ? random() * 2 * sessionTimeoutMs : 20))
      } else if (behaviour === 'early') reach.workReturnedEarly += 1
      else {
        reach.workFailed += 1
        throw new Error('the work fails')
      }
    } finally {
      site.trace(id, 'release', `${unit} with token ${token}`)
      call.hasReturned = true
    }
  }
  return work
}
