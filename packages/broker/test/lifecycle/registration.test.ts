import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import t from 'tap'
import { register } from '../../src/lifecycle/registration.ts'

t.test('a broker names its last registration, though its node has read only older ones yet', async (t) => {
  let brokerEpoch = 7
  const asked: object[] = []
  const image = (): object => ({
    clusterId: 'shop',
    brokers: new Map([[1, { brokerEpoch, logDirs: ['directory'] }]]),
  })
  const store = {
    async *changes() {
      yield { image: image() }
    },
    get image() {
      return image()
    },
    async barrier() {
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
  await register(store, registration, { isFirst: true, signal: new AbortController().signal })
  t.match(asked, [{ clusterId: 'shop', previousBrokerEpoch: 20 }])
})
