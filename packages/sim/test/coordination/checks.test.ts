import type { Hold } from '@quorate/coordination'
import t from 'tap'
import type { Host } from '../../src/cluster/application.ts'
import { History } from '../../src/coordination/checks/history.ts'
import { HoldCheck } from '../../src/coordination/checks/holds.ts'
import { Resource } from '../../src/coordination/resource.ts'
import { noReach } from '../../src/reach.ts'

const host = { isCurrent: true, node: { id: 1, isStopped: false } } as Host
const held = (token: number, limit: number, signal = new AbortController().signal) => {
  const hold: Hold = { token, signal }
  return { ...hold, host, name: 'x', limit }
}

t.test('two holders of a lock are detected, and a holder that lost it is not counted', async (t) => {
  const holds = new HoldCheck(new History(() => undefined))
  const lost = new AbortController()
  holds.begins(held(1, 1, lost.signal))
  holds.afterEvent()
  lost.abort()
  holds.begins(held(2, 1))
  holds.afterEvent()
  holds.begins(held(3, 1))
  t.throws(() => holds.afterEvent(), /allows 1 holders, but has node 1 with token 2, node 1 with token 3/)
})

t.test('a token that does not grow, and work after the signal, are detected', async (t) => {
  const holds = new HoldCheck(new History(() => undefined))
  holds.begins(held(5, 1))
  t.throws(() => holds.begins(held(5, 1)), /tokens grow/)
  t.throws(() => holds.begins(held(6, 1, AbortSignal.abort())), /no work begins/)
})

t.test('a late write is refused, and a wrongly refused one is detected', async (t) => {
  const reach = noReach()
  const resource = new Resource(reach)
  resource.write('x', 7)
  resource.writeLate('x', 6)
  t.equal(reach.lateWritesRefused, 1)
  t.throws(() => resource.write('x', 6), /holder limit/)
})
