// A broker got no response until all its partitions were updated. Its session expired, and it stopped while it still led.
import t from 'tap'
import { TestCluster } from '../plane/cluster.ts'

t.test('a broker keeps getting heartbeat responses while its leaderships move', async (t) => {
  const cluster = new TestCluster({ partitionsInTurn: 1 })
  for (const name of 'abcdefgh') cluster.create(name, [[1, 2, 3]])
  cluster.run('fenceSilentBrokers')
  const step = () => cluster.turn('heartbeat', cluster.heartbeat(1, { wantShutDown: true }))
  const led = () => cluster.image.partitions.rows.leaderships(1)
  t.strictSame([step().again, step().again], [true, true])
  cluster.upMs += 2_250
  for (const _ of [1, 2]) t.has(step(), { again: false, answer: { isFenced: false, shouldShutDown: false } })
  t.equal(led(), 4)
  cluster.run('fenceSilentBrokers')
  t.equal(led(), 0, 'the controller continues without the broker')
  t.has(step().answer, { shouldShutDown: false }, 'the others have not seen that')
  for (const id of [2, 3]) cluster.beat(id)
  t.has(cluster.beat(1, { wantShutDown: true }), { shouldShutDown: true })
})

t.test('a broker that fails meanwhile is fenced before it gets the remaining leaderships', async (t) => {
  const cluster = new TestCluster({ partitionsInTurn: 1 })
  for (const name of 'abcdefgh') cluster.create(name, [[1, 2, 3]])
  cluster.run('fenceSilentBrokers')
  for (const _ of [1, 2, 3]) {
    cluster.upMs += 3_000
    cluster.beat(3)
    cluster.turn('heartbeat', cluster.heartbeat(1, { wantShutDown: true }))
  }
  cluster.turn('fenceSilentBrokers', {})
  t.equal(cluster.image.brokers.get(2)!.fenced, true)
  for (const _ of [1, 2]) cluster.run('fenceSilentBrokers')
  t.equal(cluster.image.partitions.rows.leaderships(3), 8)
})

t.test('the leaderships of a broker that fails meanwhile move first', async (t) => {
  const cluster = new TestCluster({ partitionsInTurn: 1 })
  for (const name of 'abcdefgh') cluster.create(name, [[1, 3]])
  cluster.create('failing', [
    [2, 3],
    [2, 3],
    [2, 3],
  ])
  for (const _ of [1, 2, 3]) {
    cluster.upMs += 3_000
    cluster.beat(3)
    cluster.turn('heartbeat', cluster.heartbeat(1, { wantShutDown: true }))
  }
  const led = (id: number) => cluster.image.partitions.rows.leaderships(id)
  for (const _ of [1, 2, 3, 4]) cluster.turn('fenceSilentBrokers')
  t.equal(led(2), 0)
  t.ok(led(1) > 0, 'the shutdown has not finished')
})
