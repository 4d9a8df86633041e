import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Harness, type Pending, protocols, rebalanceTimeoutMs } from './harness.ts'

/** Five clients send random requests, with stale ids among them, while time passes and the coordinator fails over. */
function run(seed: number): number {
  const random = seededRandom(seed)
  const pick = <Value>(...values: Value[]) => values[Math.floor(random() * values.length)]!
  const group = new Harness({ groupInitialRebalanceDelayMs: pick(0, 3_000), groupMaxSize: 4 })
  const clients = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
    name,
    groupInstanceId: pick(null, null, name, 'shared'),
    memberId: '',
    generation: -1,
    joining: undefined as Pending<'join'> | undefined,
  }))
  let committed = ''
  let stableSyncs = 0
  for (let step = 0; step < 300; step++) {
    const client = pick(...clients)
    const { name, groupInstanceId, joining } = client
    if (joining?.status === 'NONE' || joining?.status === 'MEMBER_ID_REQUIRED')
      Object.assign(client, {
        memberId: joining.response.memberId,
        generation: joining.response.generationId ?? -1,
      })
    if (joining?.status === 'UNKNOWN_MEMBER_ID') client.memberId = ''
    const { memberId, generation } = client
    const join = () => {
      const offered = pick(protocols('range'), protocols('sticky', 'range'), protocols('sticky'))
      const request = {
        memberId: pick(memberId, memberId, ''),
        groupInstanceId,
        version: pick(3, 9),
        nonce: String(step),
      }
      client.joining = group.join(name, { ...request, protocols: offered })
    }
    const sync = () =>
      (stableSyncs += Number(group.sync(memberId, generation, { [memberId]: name }).status === 'NONE'))
    const commit = () => group.commit(memberId, generation, step) === 'NONE' && (committed = `t=${step}`)
    const leave = () => group.send('leave', { members: [{ memberId, groupInstanceId }] })
    const rare = () => (random() < 0.3 ? group.failOver() : leave())
    const heartbeat = () => group.heartbeat(memberId, generation, groupInstanceId)
    pick<() => unknown>(join, join, sync, sync, commit, heartbeat, rare, () =>
      group.advance(pick(100, 4_000, 12_000)),
    )()
    assert.equal(group.offsets(), committed, `seed ${seed}: the offset is that of the last accepted commit`)
    assert.ok(group.describe().split(' ').length <= 5, `seed ${seed}: the group stays within its size`)
  }
  group.advance(4 * rebalanceTimeoutMs)
  assert.equal(group.waiting.size, 0, `seed ${seed}: every request gets a response`)
  assert.match(group.describe(), /^(Empty|GROUP_ID_NOT_FOUND)$/, `seed ${seed}: silent members are removed`)
  return stableSyncs
}

t.test(
  'every request gets exactly one response, offsets survive failovers, and no member stays indefinitely',
  async (t) => {
    let syncs = 0
    for (let seed = 1; seed <= 100; seed++) syncs += run(seed)
    t.ok(syncs > 250, `${syncs} assignments were delivered`)
  },
)
