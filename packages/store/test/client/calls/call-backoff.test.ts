import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { Caller, type CallerOptions } from '../../../src/client/calls/caller.ts'

t.test('a call backs off when its node has lost a second term, and for longer each time', async (t) => {
  const [clock, own, other] = [manualClock(), 1, 2]
  const sentTo: number[] = []
  const send = (leaderId: number) => void sentTo.push(leaderId)
  const caller = new Caller({ clock, random: () => 0, timeoutMs: 60_000, offset: () => 0, send })
  let term = 0
  const lead = (leaderId: number) => caller.leadership({ term: ++term, leaderId, isOwn: leaderId === own })
  void caller.call('read', new Uint8Array(), () => undefined)
  const waits: number[] = []
  for (let round = 0; round < 4; round++) {
    lead(own)
    t.equal(sentTo.at(-1), own)
    lead(other)
    const lostMs = clock.now()
    while (sentTo.at(-1) !== other) await clock.advance(10)
    waits.push(clock.now() - lostMs)
  }
  t.same(waits, [0, 20, 40, 80])
})

t.test('a call that one leader keeps refusing backs off, and goes to the next leader at once', async (t) => {
  const clock = manualClock()
  const sentMs: number[] = []
  const send: CallerOptions['send'] = (_, __, recipient) => {
    sentMs.push(clock.now())
    recipient.resolve({ kind: 'not-leader' })
  }
  const caller = new Caller({ clock, random: () => 0, timeoutMs: 60_000, offset: () => 0, send })
  const waits = () => sentMs.slice(1).map((ms, index) => ms - sentMs[index]!)
  caller.leadership({ term: 1, leaderId: 1, isOwn: false })
  void caller.call('write', new Uint8Array(), () => undefined)
  while (sentMs.length < 12) await clock.advance(10)
  t.same(waits(), [20, 20, 20, 20, 20, 40, 80, 160, 320, 640, 640])

  caller.leadership({ term: 2, leaderId: 2, isOwn: false })
  while (sentMs.length < 14) await clock.advance(10)
  t.same(waits().slice(-2), [0, 20])
})
