import { errorCode, sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import type { Any } from '../../src/schema/definition/any.ts'
import { threeVoters } from '../support/client-site.ts'

/** A client may write a row only while it does not exist, so its own command ends its right. */
async function writeOnce(t: Test, latencyMs: number, deny = (): object[] => [{ resourceType: 'row' }]) {
  let isGuarded = false
  const authorization = {
    commandNeeds: ({ command, input }: Any) =>
      isGuarded && command === 'put' && site.nodes[1].image.notes.get(input.id) ? deny() : [],
    isAllowed: ({ resourceType }: Any) => resourceType !== 'row',
  }
  const site: Awaited<ReturnType<typeof threeVoters>> = await threeVoters(t, { latencyMs }, { authorization })
  const { client } = site.connect(['n1'])
  await site.clock.settle(client.execute.count({}))
  isGuarded = true
  const put = (id: number) => client.execute.put({ id, text: '' }).then(() => 'done', errorCode)
  return { ...site, put }
}

const denials = {
  'a denial': undefined,
  'an error of commandNeeds': (): never => {
    throw new Error('the row has another owner')
  },
}
for (const [name, deny] of Object.entries(denials))
  t.test(`${name} after a lost response is an unknown outcome`, async (t) => {
    const { clock, network, nodes, put } = await writeOnce(t, 1, deny)
    network.block('n1', 'client')
    const call = put(10)
    await clock.advance(200)
    network.heal()
    t.same([await clock.settle(call), nodes[1].image.notes.size], ['STORE_OUTCOME_UNKNOWN', 11])
  })

t.test('a forbidden command beside it does not make a committed one fail as denied', async (t) => {
  const { clock, nodes, put } = await writeOnce(t, 50)
  const [allowed, forbidden] = await clock.settle(Promise.all([put(10), put(0)]))
  t.match(allowed, /^(done|STORE_OUTCOME_UNKNOWN)$/)
  t.same([forbidden, nodes[1].image.notes.size], ['STORE_NOT_AUTHORIZED', 11])
})

t.test('a forbidden command stays denied at a former leader', async (t) => {
  const { clock, put, lead } = await writeOnce(t, 1)
  await lead(2)
  t.equal(await clock.settle(put(0)), 'STORE_NOT_AUTHORIZED')
})

t.test('a forbidden command stays denied if it is repeated before its slow denial arrives', async (t) => {
  const { clock, connect, network } = await writeOnce(t, 1)
  const inner = network.transport('client')
  let attempts = 0
  const connectSlowly = async (address: string, options: Any) => {
    const connection = await inner.connect(address, options)
    const request = connection.request.bind(connection)
    connection.request = async (frame, given) => {
      const isPut = Buffer.concat([frame].flat()).includes('put')
      attempts += Number(isPut)
      const delayMs = attempts === 1 ? 700 : 300
      const response = await request(frame, given)
      if (isPut) await sleep(clock, delayMs)
      return response
    }
    return connection
  }
  const { client } = connect(['n1'], { transport: { listen() {}, connect: connectSlowly } })
  await t.rejects(clock.settle(client.execute.put({ id: 0, text: '' })), { code: 'STORE_NOT_AUTHORIZED' })
  t.ok(attempts > 1)
})

t.test('an error of commandNeeds for a retry does not fail a first attempt that is delayed', async (t) => {
  let asked = 0
  const commandNeeds = ({ command }: Any) => {
    if (command === 'put' && ++asked === 1) throw new Error('the rules are unavailable')
    return []
  }
  const site = await threeVoters(t, {}, { authorization: { commandNeeds, isAllowed: () => true } })
  const { clock, network, nodes } = site
  const inner = network.transport('client')
  let attempts = 0
  const connect = async (address: string, options: Any) => {
    const connection = await inner.connect(address, options)
    const request = connection.request.bind(connection)
    connection.request = async (frame, given) => {
      if (!Buffer.concat([frame].flat()).includes('put') || ++attempts > 1) return request(frame, given)
      const held = Buffer.concat([frame].flat())
      await sleep(clock, 1_500)
      return request(held)
    }
    return connection
  }
  const { client } = site.connect(['n1'], { transport: { listen() {}, connect } })
  await clock.settle(client.execute.count({}))
  const outcome = await clock.settle(client.execute.put({ id: 10, text: '' }).then(() => 'done', errorCode))
  await clock.advance(2_000)
  t.equal(nodes[1].image.notes.size, 11)
  t.match(outcome, /^(done|STORE_OUTCOME_UNKNOWN)$/)
})
