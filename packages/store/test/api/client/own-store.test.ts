import { silentLogger } from '@quorate/base'
import t from 'tap'
import { OwnStore } from '../../../src/api/client/own-store.ts'
import type { Located } from '../../../src/protocol/messages/leader-message.ts'

const leader = { term: 1, leaderId: 1, address: 'n1' }

for (const [kind, restoredAt, moves] of [
  ['the target of a move', 0, 1],
  ['a restored store', 7, 0],
] as const)
  t.test(`a move to ${kind} ${moves === 0 ? 'does not reset' : 'resets'} the readers`, async (t) => {
    const store = new OwnStore({ survey: async () => new Map(), onMoved() {}, logger: silentLogger })
    await store.meet('n1', { storeId: 'first', leader })
    await store.meet('n1', { storeId: 'second', leader, restoredAt, formerIds: ['first'] })
    t.same([store.id, store.moves], ['second', moves])
  })

t.test('a client does not return to the source of a move while the target is down', async (t) => {
  const store = new OwnStore({ survey: async () => new Map(), onMoved() {}, logger: silentLogger })
  await store.meet('n2', { storeId: 'target', leader })
  await store.meet('n1', { storeId: 'source', leader, restoredAt: 0, hasMoved: true })
  t.equal(store.id, 'target')
})

t.test('the warning tells a replaced store from a split one', async (t) => {
  const warnings: object[] = []
  const logger = {
    ...silentLogger,
    warn: (fields: object, message: string) => void warnings.push({ ...fields, message }),
  }
  const responses = new Map([['n2', { storeId: 'first', leader }]])
  const store = new OwnStore({ survey: async () => responses, onMoved() {}, logger })
  await store.meet('n1', { storeId: 'first', leader })
  await store.meet('n1', { storeId: 'second', leader, formerIds: ['first'] })
  responses.clear()
  await store.meet('n1', { storeId: 'second', leader, formerIds: ['first'] })
  t.match(warnings, [
    { code: 'STORE_CLUSTER_SPLIT', isReplaced: undefined, message: /avoids it/ },
    { code: 'STORE_CLUSTER_SPLIT', isReplaced: true, message: /replaced, not split/ },
  ])
})

for (const [kind, other, follows] of [
  ['a later restore of its source', { formerIds: ['source'], restoredAt: 9 }, true],
  ['an earlier restore of its source', { formerIds: ['source'], restoredAt: 5 }, false],
  ['a later restore that names no source', { restoredAt: 9 }, true],
  ['a later restore of another store', { formerIds: ['stranger'], restoredAt: 9 }, false],
  ['its source', { restoredAt: 0 }, false],
] as const)
  t.test(`the client of a restored store ${follows ? 'follows' : 'avoids'} ${kind}`, async (t) => {
    const store = new OwnStore({ survey: async () => new Map(), onMoved() {}, logger: silentLogger })
    await store.meet('n1', { storeId: 'own', leader, formerIds: ['source'], restoredAt: 7 })
    await store.meet('n1', { storeId: 'other', leader, ...other } as Located)
    t.equal(store.id, follows ? 'other' : 'own')
  })
