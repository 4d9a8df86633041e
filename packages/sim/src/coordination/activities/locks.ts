import { sleep } from '@quorate/base'
import type { Hold } from '@quorate/coordination'
import type { Host } from '../../cluster/application.ts'
import type { Instance } from '../instance.ts'
import type { Shared } from '../shared.ts'

/** A client that keeps taking random locks, and holds each for a while. */
export async function takeLocks(instance: Instance, shared: Shared): Promise<void> {
  const { random, sessionTimeoutMs, monitor } = shared
  const { cluster, host } = instance
  const { reach } = monitor
  const work = (name: string, limit: number) => (hold: Hold) =>
    workUnder(instance, shared, { name, limit, hold })
  const ways = [
    () => cluster.lock('a', work('lock/a', 1)),
    () => cluster.lock('a', work('lock/a', 1), { wait: false }),
    () => cluster.lock('b', work('lock/b', 1), { signal: impatience(host, random() * sessionTimeoutMs) }),
    () => cluster.lock('table', work('lock/table', 1)),
    () => cluster.lock('table', work('lock/table', Infinity), { shared: true }),
    () => cluster.lock('table', work('lock/table', Infinity), { shared: true }),
    () => cluster.semaphore('pool', 2, work('lock/pool', 2)),
    async () => {
      for await (const hold of cluster.lead('jobs')) {
        reach.leadershipsTaken += 1
        await work('leader/jobs', 1)(hold)
        if (random.chance(0.5)) break
      }
    },
  ]
  while (host.isCurrent) {
    await sleep(host.clock, random() * 0.3 * sessionTimeoutMs)
    await instance.attempt(random.pick(ways))
  }
}

/** A client that holds an uncontended lock for as long as it may, so that this process's view can be checked at any time. */
export async function keepOwnLock(instance: Instance, { holds, monitor }: Shared): Promise<void> {
  const { cluster, host } = instance
  const own = `of node ${host.node.id}`
  while (host.isCurrent) {
    await instance.attempt(() =>
      cluster.lock(own, async (hold) => {
        const held = { ...hold, host, name: `lock/${own}`, limit: 1 }
        monitor.check(() => holds.begins(held))
        await new Promise((resolve) => hold.signal.addEventListener('abort', resolve))
        holds.ends(held)
      }),
    )
    await sleep(host.clock, 1)
  }
}

/** A signal that cancels a wait after `delayMs`. */
function impatience({ clock }: Host, delayMs: number): AbortSignal {
  const controller = new AbortController()
  clock.setTimer(delayMs, () => controller.abort())
  return controller.signal
}

/** Works for a while, and checks the signal before each step, as applications should. */
async function workUnder(
  { host }: Instance,
  { random, holds, resource, monitor, sessionTimeoutMs }: Shared,
  { name, limit, hold }: { readonly name: string; readonly limit: number; readonly hold: Hold },
): Promise<void> {
  if (!host.isCurrent) return
  const { reach } = monitor
  const held = { ...hold, host, name, limit }
  monitor.check(() => holds.begins(held))
  reach.locksTaken += 1
  if (limit === Infinity && holds.count(name) > 1) reach.readersTogether += 1
  if (limit === 2 && holds.count(name) === 2) reach.semaphoresFull += 1
  // Some hold it for longer than a session.
  const paceMs = random.pick([0.1, 0.6]) * sessionTimeoutMs
  try {
    for (let steps = random.upTo(5); steps > 0; steps -= 1) {
      await sleep(host.clock, random() * paceMs)
      if (hold.signal.aborted) {
        reach.locksLost += 1
        // Some take their time to stop.
        await sleep(host.clock, random() * 0.5 * sessionTimeoutMs)
        return
      }
      monitor.check(() => {
        holds.acts(held)
        if (limit === 1) resource.write(name, hold.token)
      })
      if (limit === 1)
        host.clock.setTimer(random() * 0.1 * sessionTimeoutMs, () => resource.writeLate(name, hold.token))
    }
  } finally {
    holds.ends(held)
  }
}
