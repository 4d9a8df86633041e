import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import type { Customers } from './customers.ts'
import type { Machine } from './machine.ts'
import type { Monitor } from './monitor.ts'
import type { Providers } from './providers.ts'

/** The rate of orders during the outage. */
export const ordersPerSecond = 8
const maxParked = 10
/** A holder that gave up its name for the hung call would be a lease late, which is 10 s. */
const maxLateMs = 5_000
/** Milliseconds in which the mails of the outage are sent once it has ended. */
const catchUpMs = 90_000

/** What the outage acts on. */
interface Target {
  readonly machines: readonly Machine[]
  readonly monitor: Monitor
  readonly customers: Customers
  readonly providers: Providers
  readonly violate: (what: string) => void
}

/** The mail service fails every call for `minutes`, and one call for a reminder hangs as long. No process restarts. @returns figures */
export async function takeMailAway(target: Target, minutes: number): Promise<Record<string, number>> {
  const { machines, monitor, customers, providers, violate } = target
  const { process } = machines[0]!
  await until(() => providers.mailed.size >= 5 * ordersPerSecond, { timeoutMs: catchUpMs })
  const ordersBefore = customers.counts.orders
  monitor.expected = ['STORE_CONSUMER_STALLED']
  providers.isMailAway = true
  providers.hangsNext = true
  // The hung call is a problem after `stallMs` and 30 s more.
  await Promise.all([delay(minutes * 60_000), delay(105_000).then(() => checkProblems(target))])
  const { orders } = customers.counts
  const rate = (orders - ordersBefore) / (minutes * 60)
  if (rate < 0.95 * ordersPerSecond) violate(`only ${rate.toFixed(1)} orders a second were acknowledged`)
  providers.isMailAway = false
  providers.release()

  const returnedMs = performance.now()
  const parked = async (): Promise<number> =>
    (await process.call('consumers')).find(({ name }) => name === 'mails')!.parked.length
  const unsent = (count: number): number =>
    Array.from({ length: count }).filter((_, order) => !providers.mailed.has(`${order}`)).length
  const expect = (what: string, isDone: () => Promise<boolean> | boolean): Promise<unknown> =>
    until(isDone, { timeoutMs: catchUpMs, maxPauseMs: 200 }).catch(() => violate(what))
  await expect('mails that are not parked stay unsent', async () => unsent(orders) <= (await parked()))
  const sentMs = Math.round(performance.now() - returnedMs)
  const parkedEvents = await parked()
  if (parkedEvents > maxParked) violate(`${parkedEvents} events are parked`)
  await monitor.healthy()
  monitor.expected = []
  await customers.stop()
  await process.call('replay', 'mails')
  await expect('mails stay unsent after a replay', () => unsent(customers.counts.orders) === 0)

  const lateMs = await process.call('longestDelayMs', providers.hung!.offset)
  if (lateMs > maxLateMs) violate(`a reminder beside the hung call was ${lateMs} ms late`)
  return {
    'orders a second in the outage': Number(rate.toFixed(1)),
    'mails refused': providers.refusedMails,
    'events parked': parkedEvents,
    'mails sent': providers.mailed.size,
    'all other mails sent after (ms)': sentMs,
    'calls for the hung reminder': providers.hung!.requests,
    'latest other reminder (ms)': lateMs,
  }
}

async function checkProblems({ monitor, violate }: Target): Promise<void> {
  for (const [index, status] of (await monitor.statuses()).entries()) {
    const named = new Set(status?.problems.map(({ details }) => details['consumer']))
    if (named.size !== 2 || !named.has('mails') || !named.has('reminders'))
      violate(`node ${index + 1} has the problems ${JSON.stringify(status?.problems)}`)
  }
}
