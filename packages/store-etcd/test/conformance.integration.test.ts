import { orderingConformance } from '@quorate/store/conformance'
import { findEtcd, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'
import { etcd } from '../src/index.ts'

const skip = findEtcd() === undefined && notInstalled
const servers = skip ? undefined : await startEtcd()
t.teardown(() => servers?.[Symbol.asyncDispose]())

let count = 0
for (const [what, shared] of [
  ['nodes take turns', {}],
  ['one decides for all', { listen: '127.0.0.1:0' }],
] as const) {
  t.test(`etcd orders what a store writes: ${what}`, { skip }, (t) => {
    const create = async () => {
      const name = `store-${count++}`
      return {
        open: async () => etcd({ endpoints: servers?.endpoints ?? [], name, ...shared }),
        close: async () => undefined,
      }
    }
    const supports = { severalNodes: true, reopening: true, snapshots: true, history: true }
    orderingConformance({ test: (name, run) => t.test(name, run), create, supports })
    t.end()
  })
}
