import { readFile } from 'node:fs/promises'
import t from 'tap'
import { configSchema } from '../../src/config/schema.ts'
import { parseServerProperties } from '../../src/config/properties/server-properties.ts'

t.test('every key of the config file has its place among those of server.properties', async (t) => {
  const page = new URL('../../../../docs/reference/server-properties.md', import.meta.url)
  const [, table = ''] = (await readFile(page, 'utf8')).split('## Converting to YAML')
  const rows = table.split('\n').filter((line) => line.startsWith('| '))
  const keys = rows.slice(2).map((row) => /`(\w+)` +\|$/.exec(row)?.[1])
  t.same(new Set(keys), new Set(Object.keys(configSchema.shape)))
})

t.test('quorate.pipelines.fetches sets pipelinesFetches', async (t) => {
  const properties = [
    'process.roles=controller',
    'node.id=1',
    'log.dirs=data',
    'controller.listener.names=CONTROLLER',
    'listeners=CONTROLLER://localhost:9093',
    'controller.quorum.voters=1@localhost:9093',
    'quorate.pipelines.fetches=true',
  ].join('\n')
  t.equal(parseServerProperties(properties, 'server.properties').config.pipelinesFetches, true)
})

t.test('the keys of the balancer take effect only with quorate.balancer.enable', async (t) => {
  const node = [
    'process.roles=controller',
    'node.id=1',
    'log.dirs=data',
    'controller.listener.names=CONTROLLER',
    'listeners=CONTROLLER://localhost:9093',
    'controller.quorum.voters=1@localhost:9093',
  ]
  const parse = (...keys: string[]) =>
    parseServerProperties(
      [...node, ...keys.map((key) => `quorate.balancer.${key}`)].join('\n'),
      'server.properties',
    )
  t.match(parse('enable=true', 'max.copies.per.broker=5').config.balancer, { maxCopiesPerBroker: 5 })
  t.match(parse('enable=true', 'tolerance=0.2').config.balancer, { tolerance: 0.2 })
  for (const value of ['20', '20%'])
    t.throws(() => parse('enable=true', `tolerance=${value}`), /balancer.tolerance/)
  t.match(parse('max.copies.per.broker=5'), {
    config: { balancer: undefined },
    notices: [/ignored: quorate.balancer.max/],
  })
  t.throws(() => parse('enable=true', 'max.copies.per.broker=0'), /max.copies.per.broker.* is invalid/)
  t.throws(
    () => parse('enable=true', 'replace.after.ms=300'),
    /replace.after.ms.* is less than "broker.session.timeout.ms"/,
  )
})
