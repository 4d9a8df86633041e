import type { SeededRandom } from '@quorate/base/testing'
import type { ApplicationFactory, Client } from '../cluster/application.ts'
import { HoldCheck } from './checks/holds.ts'
import { History } from './checks/history.ts'
import { LeadingWatch } from './checks/leading.ts'
import { PlaceCheck } from './checks/places.ts'
import { SessionCheck } from './checks/sessions.ts'
import { SettingCheck } from './checks/settings.ts'
import { Instance } from './instance.ts'
import { Resource } from './resource.ts'
import type { Shared } from './shared.ts'
import { keepOwnLock, takeLocks } from './activities/locks.ts'
import { claimRuns } from './activities/runs.ts'
import { changeSettings } from './activities/settings.ts'
import { Watcher } from './activities/watcher.ts'

/** Instances of a service on the nodes, which lock, lead, configure, and share runs. */
export const instances: ApplicationFactory = (options) => {
  const { monitor, fetchTimeoutMs } = options
  // The default ratio: a leader times out after two seconds, and a session after ten.
  const sessionTimeoutMs = 5 * fetchTimeoutMs
  const leading = new LeadingWatch(monitor)
  const sessions = new SessionCheck({ ...options, leading, timeoutMs: sessionTimeoutMs })
  const history = new History((id) =>
    monitor.check(() => {
      const host = sessions.over(id)
      if (host !== undefined) holds.over(host)
    }),
  )
  const holds = new HoldCheck(history)
  const places = new PlaceCheck({ monitor, history, holds, sessions, leading, timeoutMs: sessionTimeoutMs })
  const shared: Shared = {
    ...options,
    sessionTimeoutMs,
    answered: new Set(),
    leading,
    history,
    sessions,
    holds,
    settings: new SettingCheck(history),
    resource: new Resource(monitor.reach),
    claimed: new Set(),
  }
  let running: Instance[] = []
  let started = 0
  return {
    start: (host) => {
      started += 1
      const instance = new Instance(host, shared, `node ${host.node.id}, process ${started}`)
      running = [...running.filter(({ isCurrent }) => isCurrent), instance]
      for (const work of [takeLocks, takeLocks, keepOwnLock, claimRuns, changeSettings])
        void work(instance, shared)
      return instance
    },
    openClient: (random): Client => new Watcher(shared, () => pickCurrent(random)),
    afterEvent: () => {
      monitor.check(() => holds.afterEvent())
      monitor.check(() => sessions.afterEvent())
      monitor.check(() => places.afterEvent())
    },
  }

  function pickCurrent(random: SeededRandom): Instance | undefined {
    const current = running.filter(({ isCurrent }) => isCurrent)
    return current.length === 0 ? undefined : random.pick(current)
  }
}
