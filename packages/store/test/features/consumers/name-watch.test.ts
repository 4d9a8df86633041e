// Virtual time.
import { readFileSync } from 'node:fs'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { connectStore } from '../../../src/index.ts'
import { remoteSurvey } from '../../../src/features/consumers/consumer-reads.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { consumed, deposits, openConsuming } from '../../support/consuming.ts'

const ignore = (): void => undefined

t.test('a client checks all of its names in one request, and takes one at the next check', async (t) => {
  const network = memoryNetwork()
  const peers = { 1: 'node' }
  const authorized = new Set<string>()
  const authorization = {
    isAllowed: () => true,
    commandNeeds: () => [],
    eventNeeds: () => [],
    consumerNeeds: ({ name }: Any) => (authorized.add(name), []),
  }
  const { node } = await openConsuming(t, 1, { peers, transport: network.transport('node'), authorization })
  const clock = manualClock()
  const direct = network.transport('client')
  let checks = 0
  const connect = async (address: string) => {
    const connection = await direct.connect(address)
    const request = connection.request.bind(connection)
    connection.request = (frame, ...rest) => {
      if (Buffer.concat([frame].flat()).includes('.consumer-read')) checks += 1
      return request(frame, ...rest)
    }
    return connection
  }
  const transport = { connect, listen: direct.listen.bind(direct) }
  const client: Any = connectStore(consumed, { peers, clock, transport })
  const run = async (work: Promise<unknown>): Promise<Any> => {
    let isSettled = false
    void Promise.allSettled([work]).then(() => (isSettled = true))
    await until(() => clock.advance(0).then(() => isSettled))
    return work
  }
  const holders: Any[] = []
  const standbys: Any[] = []
  for (const name of 'abcdefghij') {
    holders.push(await node.consume(name, deposits, ignore))
    standbys.push(await run(client.consume(name, deposits, ignore)))
    await clock.advance(10)
  }
  authorized.clear()
  await clock.advance(200)
  await run(client.status())
  t.same([checks, authorized.size], [1, 10])
  await holders[7].close()
  await clock.advance(200)
  await t.resolves(run(until(() => standbys[7].isActive)))
  await run(client.close())
})

t.test('one read asks for several names', async (t) => {
  const inputs: Buffer[] = []
  const survey = remoteSurvey(async (_, input) => (inputs.push(Buffer.from(input)), [1, 2, 3]))
  t.same(await survey.holders(['a', 'bb', 'ccc']), [1, 2, 3])
  t.same(inputs, [readFileSync(new URL('../../fixtures/consumer-read-2/holders', import.meta.url))])
})
