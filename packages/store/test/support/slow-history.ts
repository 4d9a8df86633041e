import { sleep, systemClock } from '@quorate/base'
import type { Test } from 'tap'
import { HistorySwitch } from '../../src/node/rewrite/history-switch.ts'

/** Until the test ends, every leader waits before it switches the permanent history on, as on a slow disk. */
export function delayHistory(t: Test, delayMs: number): void {
  const ended = new AbortController()
  const waits = new WeakMap<HistorySwitch, Promise<boolean>>()
  const run = Reflect.get(HistorySwitch.prototype, 'run')
  t.teardown(() => ended.abort())
  t.capture(HistorySwitch.prototype, 'run', async function (this: HistorySwitch) {
    const wait = () =>
      sleep(systemClock, delayMs, ended.signal).then(
        () => true,
        () => false,
      )
    return (await waits.getOrInsertComputed(this, wait)) ? run.call(this) : { kind: 'not-leader' }
  })
}
