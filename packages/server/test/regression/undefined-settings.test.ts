// A setting of startKafka that was explicitly undefined got the default of a production broker.
import t from 'tap'
import { parseOptions } from '../../src/embedded/options.ts'

t.test('settings of startKafka that are undefined have its own defaults', async (t) => {
  const { settings: defaults } = parseOptions({})
  const settings = Object.fromEntries(Object.keys(defaults).map((name) => [name, undefined]))
  t.strictSame(parseOptions({ settings }).settings, defaults)
})
