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
