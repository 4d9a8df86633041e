// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import { openStore } from '@quorate/store'
import { openMonitor } from '../../src/index.ts'
import { common, definition } from '../notes.ts'

t.test("the monitor keeps getting a metric for which the store's own sink throws", async (t) => {
  const gauges = new Map<string, number>()
  const set = (name: string, value: number): void => {
    if (name === 'store_offset') throw new Error('no such gauge')
    gauges.set(name, value)
  }
  const metrics = { set, add() {}, record() {} }
  await using monitor = await openMonitor({ port: 0, host: '127.0.0.1' })
  await using store = await openStore(definition, { ...common, path: t.testdir(), monitor, metrics })
  await store.execute.tick({ from: 0, count: 7 })
  await until(async () => {
    const response = await fetch(`http://${monitor.address}/metrics`)
    return /store_offset\S* 7$/m.test(await response.text())
  })
  await until(() => gauges.get('store_ready') === 1)
  t.notOk(gauges.has('store_offset'))
})
