import { coded } from '../answers.ts'
import type { Operation, World } from '../operation.ts'
import { newTopic, replicas } from './topics.ts'

const configs = [
  { name: 'min.insync.replicas', value: '2' },
  { name: 'unclean.leader.election.enable', value: 'true' },
  { name: 'retention.ms', value: '1000' },
  { name: 'retention.ms', value: 'ever' },
  { name: 'retention', value: '1000' },
]

function topic(world: World): { readonly name: string; readonly [field: string]: unknown } {
  const { random } = world
  const named = { name: newTopic(world), configs: random.chance(0.4) ? [random.pick(configs)] : [] }
  if (random.chance(0.5))
    return {
      ...named,
      numPartitions: random.chance(0.05) ? random.pick([0, -2]) : random.pick([-1, 1, 3, 40]),
      replicationFactor: random.chance(0.05) ? random.pick([0, -2, 9]) : random.pick([-1, 1, 2, 3]),
    }
  const count = 1 + random.upTo(3)
  const assignments = Array.from({ length: 1 + random.upTo(4) }, (_, partitionIndex) => ({
    partitionIndex: random.chance(0.02) ? 7 : partitionIndex,
    brokerIds: replicas(world, count),
  }))
  return { ...named, numPartitions: random.chance(0.03) ? 1 : -1, replicationFactor: -1, assignments }
}

export const createTopics: Operation = {
  weight: 3,
  // Kafka appends the results for reserved and repeated names.
  unordered: ['topics'],
  request(world) {
    const { random } = world
    const topics = Array.from({ length: random.pick([1, 1, 1, 2]) }, () => topic(world))
    // Kafka does not see that names of the same request collide.
    const isTwin = topics.length === 2 && topics.every(({ name }) => /^d.e$/.test(name))
    return { topics: isTwin ? topics.slice(1) : topics, validateOnly: random.chance(0.1) }
  },
  ours: (controller, request) => ({
    topics: coded((controller.run('createTopics', request) as Answer).topics).map(compared(request)),
  }),
  theirs: (response, request) => ({ topics: (response as Answer).topics.map(compared(request)) }),
}

interface Answer {
  readonly topics: readonly object[]
}

/** What the configs are, describeConfigs tells; the id of a topic that was not made, nobody needs. */
function compared(request: object): (topic: object) => object {
  const { validateOnly } = request as { readonly validateOnly: boolean }
  const made = [
    'name',
    'errorCode',
    'numPartitions',
    'replicationFactor',
    ...(validateOnly ? [] : ['topicId']),
  ]
  return (topic) => {
    const names = 'errorCode' in topic && topic.errorCode === 'NONE' ? made : ['name', 'errorCode']
    return Object.fromEntries(Object.entries(topic).filter(([name]) => names.includes(name)))
  }
}
