import { silentLogger } from '@quorate/base'
import { ConfigResource } from '@quorate/controller'
import { isSecret } from '@quorate/controller/internal'
import t from 'tap'
import { warnOfInvalidConfigs } from '../../src/records/replicas/invalid-configs.ts'
import { throttledRate } from '../../src/records/replication/throttle.ts'

t.test('a broker applies every valid rate, and reads no config that is hidden', async (t) => {
  const names = new Set<string>()
  const rateOf = (value: string, side: 'follower' | 'leader'): number | undefined => {
    const get = ([, , name]: [number, string, string]) => names.add(name) && { value }
    return throttledRate({ configs: { get } } as never, 1, side)
  }
  for (const side of ['leader', 'follower'] as const)
    t.same(
      ['500', ' +500 ', '0', '-1', '10MB'].map((value) => rateOf(value, side)),
      [500, 500, 1, Infinity, Infinity],
    )
  t.same(
    Array.from(names, (name) => isSecret(ConfigResource.broker, name)),
    [false, false],
  )
})

t.test("a broker warns of its own and the cluster's invalid rates", async (t) => {
  const name = 'leader.replication.throttled.rate'
  const stored = [
    ['', '5e7'],
    ['1', '10MB'],
    ['1', '-1'],
    ['2', '20MB'],
  ].map(([resourceName, value]) => ({ resourceType: ConfigResource.broker, resourceName, name, value }))
  for (const change of [
    { reset: true, image: { configs: { prefix: () => stored } } },
    { reset: false, rows: { configs: [...stored.map((after) => ({ after })), { before: stored[0] }] } },
  ]) {
    const values: unknown[] = []
    const warn = (fields: object): void => void values.push((fields as { value: string }).value)
    warnOfInvalidConfigs(change as never, 1, { ...silentLogger, warn })
    t.same(values, ['5e7', '10MB'])
  }
})
