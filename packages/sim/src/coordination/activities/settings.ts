import { sleep } from '@quorate/base'
import { numberIn, textOf } from '../../text.ts'
import type { Instance } from '../instance.ts'
import type { Shared } from '../shared.ts'

/** Changes settings: set, deleted, and replaced if they are what this instance believes. */
export async function changeSettings(instance: Instance, shared: Shared): Promise<void> {
  const { random, sessionTimeoutMs, monitor, settings } = shared
  const { host, cluster } = instance
  const { reach } = monitor
  while (host.isCurrent) {
    await sleep(host.clock, random() * 0.4 * sessionTimeoutMs)
    const path = `${random.pick(['limits', 'flags'])}/${textOf(numberIn(shared.seed, random.upTo(3)), 505)}`
    const expected = random.chance(0.5) ? (cluster.config.get(path)?.revision ?? 0) : undefined
    const value = random.chance(0.2) ? {} : { value: random() }
    const { newest } = settings
    const revision = await instance.attempt(() =>
      cluster.config.update([
        { path, ...value, ...(expected === undefined ? {} : { ifRevision: expected }) },
      ]),
    )
    if (revision === undefined) {
      reach.settingsUnchanged += 1
      continue
    }
    reach.settingsChanged += 1
    monitor.check(() => settings.changed(path, revision, newest, expected))
  }
}
