import { setImmediate } from 'node:timers/promises'
import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import t from 'tap'
import { register } from '../../src/lifecycle/registration.ts'
import { storageRegistration } from '../../src/records/registration.ts'

t.test('a broker names its last registration, though its node has read only older ones yet', async (t) => {
  let brokerEpoch = 7
  const asked: object[] = []
  const image = (): object => ({
    clusterId: 'shop',
    brokers: new Map([[1, { brokerEpoch, logDirs: ['directory'], features: [] }]]),
    configs: new Map(),
  })
  const store = {
    async *changes() {
      yield { image: image() }
    },
    get image() {
      return image()
    },
    async barrier() {
      await setImmediate()
      brokerEpoch = 20
    },
    execute: {
      async registerBroker(input: object) {
        asked.push(input)
        return { brokerEpoch: 30 }
      },
    },
  } as unknown as Store<Controller>
  const registration = {
    brokerId: 1,
    incarnationId: 'next',
    listeners: [],
    rack: null,
    logDirs: ['directory'],
  }
  const data = { features: [], claim: async () => ({ isIntact: true }) }
  await register(store, registration, data, { isFirst: true, signal: new AbortController().signal })
  t.match(asked, [{ clusterId: 'shop', previousBrokerEpoch: 20 }])
})

/** Registers a broker with storage, whose last epoch was 20. Returns the steps in the order in which they have finished. */
async function stepsOf({
  clusterId = 'shop',
  restoredAt = 0,
  hasKeptLogs = false,
  isIntact = true,
  logDirs = ['directory'] as readonly string[],
  isAborted = false,
}) {
  const steps: string[] = []
  const slowly = async (step: string) => {
    await setImmediate()
    steps.push(step)
  }
  const replicasOn = (_: number, after?: string) =>
    after === undefined
      ? { replicas: [{ topicId: 'a', partitionId: 0 }], next: 'a' }
      : { replicas: [{ topicId: 'b', partitionId: 0 }] }
  const brokers = new Map([[1, { brokerEpoch: 20, logDirs: ['directory'], features: [] }]])
  const image = { clusterId: 'shop', brokers, configs: new Map(), partitions: { rows: { replicasOn } } }
  const stop = new AbortController()
  const store = {
    image,
    restoredAt,
    async *changes() {
      yield { image: { clusterId: '' } }
      yield { image }
    },
    async barrier() {
      if (isAborted) stop.abort(new Error('aborted'))
    },
    execute: {
      holdPartitions: ({ partitions }: { partitions: { topicId: string }[] }) =>
        slowly(`hold [${partitions.map(({ topicId }) => topicId).join(' ')}]`),
      registerBroker: async ({ previousBrokerEpoch }: { previousBrokerEpoch: number }) =>
        steps.push(`register ${previousBrokerEpoch}`),
    },
  } as unknown as Store<Controller>
  const stamper = {
    async claim() {
      await slowly('claim')
      return { isIntact }
    },
  }
  const failures = { aside: { kept: () => (hasKeptLogs ? [{}] : []) } }
  const data = storageRegistration(
    { brokerId: 1, store } as never,
    stamper as never,
    failures as never,
    stop.signal,
  )
  const registration = { brokerId: 1, clusterId, incarnationId: 'next', listeners: [], rack: null, logDirs }
  await register(store, registration, data, { isFirst: true, signal: stop.signal }).catch((error: Error) =>
    steps.push(error.message),
  )
  return steps.join(', ')
}

for (const [name, given, steps] of [
  ['an intact broker names its previous epoch', {}, 'claim, register 20'],
  ['a broker with damaged storage names no epoch', { isIntact: false }, 'claim, register -1'],
  ['a broker on another disk names no epoch', { logDirs: ['new'] }, 'claim, register -1'],
  ['after a restore, all partitions are held first', { restoredAt: 21 }, 'claim, hold [a b], register 20'],
  ['a broker that has registered since the restore holds none', { restoredAt: 20 }, 'claim, register 20'],
  ['kept logs are reported first', { hasKeptLogs: true }, 'claim, hold [], register 20'],
  ['a broker of another cluster holds nothing', { clusterId: 'other', restoredAt: 21 }, 'claim, register 20'],
  ['a broker that is closed meanwhile claims no storage', { isAborted: true }, 'aborted'],
] as const)
  t.test(name, async (t) => {
    t.equal(await stepsOf(given), steps)
  })
