// Virtual time.
import { seededRandom } from '@quorate/base/testing'
import { AclOperation, type Controller, PatternType, Permission, ResourceType } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { drawText } from '@quorate/testkit'
import t from 'tap'
import { TestCluster } from '../../../../broker/test/support/cluster.ts'
import { Cluster, sessionTimeoutMs } from '../../support/cluster.ts'

interface Subject {
  store(): Store<Controller>
  settle<Result>(work: Promise<Result>): Promise<Result>
  restart(): Promise<unknown>
}

const ids = [11, 12, 13]
const sorted = (rows: unknown[]) => rows.map((row) => JSON.stringify(row)).toSorted()

/** The resource type of the rows that name disks and topics by their ids. */
const internalRows = 110

/** Ids are random, so it has only names. */
function stateOf({ image }: Store<Controller>) {
  const nameOf = (topicId: string) => image.topics.get(topicId)!.name
  return [
    sorted(Array.from(image.partitions, (one) => [nameOf(one.topicId), one.partitionId, one.replicas])),
    sorted(
      Array.from(image.configs)
        .filter(({ resourceType }) => resourceType !== internalRows)
        .map(({ resourceName, name, value }) => [resourceName, name, value]),
    ),
    sorted(Array.from(image.acls, ({ resourceName, principal }) => [resourceName, principal])),
  ]
}

/** @returns the errors of each command, and the state after it. ACLs carry the text, because topics have ASCII names */
async function historyOf(subject: Subject, seed: number) {
  const random = seededRandom(seed)
  const history = []
  for (let step = 0; step < 40; step++) {
    if (step % 10 === 9) await subject.restart()
    const { execute, image } = subject.store()
    const name = random.chance(0.2) ? drawText(random, 249) : random.pick(['a', 'b', 'c'])
    const commands: (() => Promise<readonly object[]>)[] = [
      async () => {
        const assignments = [0, 1].map((partitionIndex) => ({
          partitionIndex,
          brokerIds: random.shuffled(ids),
        }))
        const configs = [{ name: 'min.insync.replicas', value: random.pick(['1', '2', drawText(random, 9)]) }]
        return (await execute.createTopics({ topics: [{ name, assignments, configs }] })).topics
      },
      async () => {
        const topicId = [...image.topics.where({ name })][0]?.topicId ?? 'a'.repeat(22)
        return (await execute.deleteTopics({ topics: [{ topicId }] })).topics
      },
      () => {
        const acl = {
          resourceType: ResourceType.topic,
          resourceName: drawText(random, 1_024),
          patternType: PatternType.literal,
          principal: `User:${drawText(random, 1_024)}`,
          host: '*',
          operation: AclOperation.read,
          permissionType: Permission.allow,
        }
        return execute.createAcls({ creations: [acl] })
      },
    ]
    const results = await subject.settle(random.pick(commands)())
    history.push([results.map((result) => Reflect.get(result, 'error')), stateOf(subject.store())])
  }
  return history
}

for (let seed = 1; seed <= 2; seed++)
  t.test(`the simulator's controller responds as one on LevelDB does, with seed ${seed}`, async (t) => {
    const cluster = await Cluster.open(t, { assignments: [] })
    const restart = () => cluster.controller.close().then(() => cluster.openController())
    const real = await historyOf({ store: () => cluster.controller, settle: (work) => work, restart }, seed)

    const model = await TestCluster.open({ seed, controllers: 1, brokers: ids.length, sessionTimeoutMs })
    const simulated: Subject = {
      store: () => model.process(1).store,
      settle: (work) => model.clock.settle(work),
      restart: () => model.kill(1).then(() => model.start(1)),
    }
    t.strictSame(await historyOf(simulated, seed), real)
    await model.close()
    for (const table of [0, 1, 2])
      t.ok(
        real.some(([, state]) => state![table]!.length > 1),
        `table ${table} has rows`,
      )
  })
