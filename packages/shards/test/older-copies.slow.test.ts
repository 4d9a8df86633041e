// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import { Cluster, sessionTimeoutMs } from './support/cluster.ts'
import { crashAll, electUncleanly, mount, readOf, stopAll, volumeOf } from './support/volumes.ts'

const all = 'a0 a1 a2 b0 b1 b2 b3 b4'

const outdated = (cluster: Cluster) =>
  cluster.warnings.filter(({ code }) => code === 'BROKER_DISK_OUTDATED').map(({ broker }) => broker)

/** Each returns a copy of the disk of 11 from before the writes `b`, and leaves all servers down, with 11 as the last leader. */
const histories = {
  async 'before a restart'(cluster: Cluster) {
    await stopAll(cluster, 13, 12, 11)
    const copy = volumeOf(cluster, 11)
    await cluster.start(11, 12, 13)
    await cluster.healed()
    await cluster.write(5, 'b')
    await crashAll(cluster)
    return copy
  },
  async 'just before an orderly stop'(cluster: Cluster) {
    const copy = volumeOf(cluster, 11)
    await cluster.write(5, 'b')
    await stopAll(cluster, 13, 12, 11)
    return copy
  },
  async 'a session before a crash'(cluster: Cluster) {
    const copy = volumeOf(cluster, 11)
    await cluster.write(5, 'b')
    await sleep(sessionTimeoutMs + 100)
    await crashAll(cluster)
    return copy
  },
}

for (const [when, history] of Object.entries(histories))
  t.test(`a server that starts first on a copy from ${when} follows the complete replicas`, async (t) => {
    const cluster = await Cluster.open(t)
    await cluster.write(3, 'a')
    mount(cluster, 11, await history(cluster))
    await cluster.start(11)
    t.match(await readOf(cluster), /has no leader: waiting for broker/)
    await cluster.start(13, 12)
    await cluster.healed()
    t.strictSame([await readOf(cluster), ...cluster.contents()], [all, all, all, all])
    t.strictSame(outdated(cluster), [11])
  })

t.test('a follower on an older copy is detected too, and once it has caught up it leads', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(3, 'a')
  const copy = volumeOf(cluster, 12)
  await cluster.write(5, 'b')
  await cluster.stop(12)
  mount(cluster, 12, copy)
  await cluster.start(12)
  await cluster.healed()
  await stopAll(cluster, 13, 11, 12)
  await cluster.start(12, 13)
  t.strictSame([await readOf(cluster), outdated(cluster)], [all, [12]])
})

t.test('a sole replica on an older copy waits until the current disk returns', async (t) => {
  const cluster = await Cluster.open(t, { ids: [11], minimum: 1 })
  await cluster.write(3, 'a')
  const copy = volumeOf(cluster, 11)
  await cluster.write(5, 'b')
  await cluster.stop(11)
  const current = mount(cluster, 11, copy)
  await cluster.start(11)
  await cluster.stop(11)
  await cluster.start(11)
  t.match(await readOf(cluster), /broker 11 has started on an older copy of its disk; start it on the disk/)
  await cluster.stop(11)
  mount(cluster, 11, current)
  await cluster.start(11)
  t.equal(await readOf(cluster), all)
})

t.test('an unclean election prefers an older copy to an empty disk', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(3, 'a')
  const copy = volumeOf(cluster, 13)
  await cluster.write(5, 'b')
  await stopAll(cluster, 13, 12, 11)
  for (const id of [11, 12, 13]) mount(cluster, id, id === 13 ? copy : undefined)
  await cluster.start(11, 12, 13)
  t.match(await readOf(cluster), /unclean.* keeps only the data of broker 13$/)
  await electUncleanly(cluster)
  await cluster.healed()
  t.strictSame(cluster.contents(), Array(3).fill('a0 a1 a2'))
})

t.test('a disk that is moved while its server is down is complete', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(3, 'a')
  await cluster.write(5, 'b')
  await stopAll(cluster, 13, 12, 11)
  for (const id of [11, 12, 13]) mount(cluster, id, volumeOf(cluster, id))
  await cluster.start(11, 13)
  t.strictSame([await readOf(cluster), outdated(cluster)], [all, []])
})

t.test('crashes of all servers under writes mark no disk as old', async (t) => {
  const cluster = await Cluster.open(t)
  // The crashes come before, during and after a stamp.
  for (const offsetMs of [-50, -1, 0, 1, 2, 3, 5, 50]) {
    await cluster.healed()
    await cluster.write(1)
    await sleep(sessionTimeoutMs + offsetMs - 5)
    await crashAll(cluster)
    await cluster.start(11, 12, 13)
  }
  t.strictSame([await readOf(cluster), outdated(cluster)], [Array(8).fill('w0').join(' '), []])
})

t.test('an idle cluster writes no metadata, and a busy one a stamp for each disk and session', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1)
  await sleep(2 * sessionTimeoutMs)
  const counts = () => [11, 12, 13].map((id) => JSON.parse(volumeOf(cluster, id).label).stamps.at(-1).count)
  const [offset, before] = [cluster.controller.offset, counts()]
  await sleep(10 * sessionTimeoutMs)
  t.strictSame([cluster.controller.offset, counts()], [offset, before])
  await cluster.write(50)
  await sleep(2 * sessionTimeoutMs)
  t.strictSame(
    counts(),
    before.map((count) => count + 1),
  )
})
