import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Breaker } from '../../../src/features/consumers/client/breaker.ts'
import { EventStates, type Group } from '../../../src/features/consumers/client/event-states.ts'

interface Modelled {
  readonly key: number | undefined
  dueMs: number
  isBusy: boolean
}

/** Takes random steps, and then lets every attempt succeed. @returns the states and roles that it has seen */
function explore(seed: number): Set<string> {
  const random = seededRandom(seed)
  const hasKeys = random.chance(0.5)
  const size = hasKeys ? 1 : random.pick([1, 5])
  const states = new EventStates(0)
  const breaker = new Breaker(() => 5)
  const events = new Map<number, Modelled>()
  const parked = new Set<number>()
  const due = new Set<number>()
  const attempts: Group[] = []
  const seen = new Set<string>()
  let nowMs = 0
  let last = 0

  const add = (): void => {
    const event = {
      key: hasKeys ? random.upTo(40) : undefined,
      dueMs: hasKeys ? 0 : nowMs + random.upTo(20),
      isBusy: false,
    }
    events.set(++last, event)
    states.add(last, event)
  }
  const take = (): boolean => {
    const gate = breaker.gate(nowMs)
    const nextMs = states.nextMs(gate, breaker.probeMs)
    const group = states.take({
      nowMs,
      gate,
      size,
      mustWatch: () => random.chance(0.1),
      callOf: () => undefined,
    })
    if (group === undefined) {
      assert.ok(
        states.nextMs(gate, breaker.probeMs) > nowMs,
        'the scheduler sleeps when there is nothing to take',
      )
      return false
    }
    assert.ok(nextMs <= nowMs || !gate.holdsRetries || group.role === undefined, 'it wakes for a probe')
    assert.ok(group.events.length <= (group.role === undefined ? size : 1))
    if (group.role === 'suspect')
      assert.ok(
        attempts.every(({ state }) => state === 'watching'),
        'a suspect is alone',
      )
    if (group.role === 'probe') breaker.probed(nowMs)
    for (const [offset] of group.events) {
      const event = events.get(offset)!
      assert.ok(!event.isBusy && event.dueMs <= nowMs, 'an event is due, and in one attempt')
      assert.ok(
        !parked.has(offset) || (due.has(offset) && group.events.length === 1),
        'a replay is asked for, and alone',
      )
      const [head] = [...events].find(([, { key }]) => key === event.key)!
      assert.ok(!hasKeys || head === offset, 'the events of a key are in order')
      event.isBusy = true
    }
    seen.add(group.role ?? group.state)
    return attempts.push(group) > 0
  }
  const end = (outcome: 'handled' | 'failed' | 'parked' | 'put back'): void => {
    const [group] = attempts.splice(random.upTo(attempts.length), 1)
    for (const [offset, dueMs] of group?.events ?? []) {
      const event = events.get(offset)!
      event.isBusy = false
      if (outcome === 'handled') {
        if (random.chance(0.5)) states.returned(offset)
        states.finished(offset)
        breaker.succeeded()
        for (const each of [events, parked, due]) each.delete(offset)
      } else if (outcome === 'parked') {
        states.parked(offset)
        parked.add(offset)
        due.delete(offset)
        event.dueMs = 0
        breaker.failed(offset, breaker.successes, nowMs)
      } else if (outcome === 'put back') states.putBack(offset, dueMs)
      else {
        states.failed(offset, (event.dueMs = nowMs + random.upTo(20)))
        breaker.failed(offset, breaker.successes, nowMs)
      }
    }
  }
  const manage = (offset: number): void => {
    const call = random.pick(['replay', 'replay', 'skip', 'discard', 'erase'])
    const event = events.get(offset)
    if (call === 'erase') {
      const { withdrawn, busy } = states.withdraw(new Set([offset]))
      assert.deepEqual(
        [withdrawn.length, busy.size],
        [Number(event?.isBusy === false), Number(event?.isBusy === true)],
      )
      if (withdrawn.length > 0) for (const each of [events, parked, due]) each.delete(offset)
    } else if (!parked.has(offset) || event!.isBusy) return
    else if (call === 'replay') due.add(offset)
    else if (call === 'discard') for (const each of [events, parked, due]) each.delete(offset)
    else if (due.delete(offset)) event!.dueMs = 0
  }
  const check = (): void => {
    states.parkingIs(parked, [...due])
    states.assertConsistent()
    const all = Array.from(events.keys(), (offset) => states.stateOf(offset))
    assert.equal(states.size, all.filter((state) => state !== 'held').length, 'no event is lost')
    for (const state of all) seen.add(state)
  }

  for (let count = 0; count < 30; count++) add()
  if (random.chance(0.5)) states.suspect((nowMs = 10), 10, 4)
  const failureRate = random.pick([0.3, 0.9, 1])
  // Without retries, every failure parks.
  const failures = random.chance(0.2)
    ? (['parked'] as const)
    : (['failed', 'failed', 'failed', 'parked', 'put back'] as const)
  for (let step = 0; step < 300; step++) {
    nowMs += random.upTo(2)
    if (random.chance(0.2)) add()
    if (random.chance(0.8)) take()
    if (random.chance(0.6)) end(random.chance(failureRate) ? random.pick(failures) : 'handled')
    if (random.chance(0.2))
      manage(random.chance(0.7) && parked.size > 0 ? random.pick([...parked]) : random.upTo(last + 2))
    check()
  }
  for (const endMs = nowMs + 1_000; events.size > 0; nowMs++) {
    assert.ok(nowMs < endMs, 'every event is handled in the end')
    for (const offset of parked) due.add(offset)
    check()
    take()
    end('handled')
  }
  return seen
}

t.test('under random steps, each event is tried when it may be, and none is lost', async (t) => {
  const seen = new Set<string>()
  for (let seed = 1; seed <= 40; seed++)
    try {
      for (const each of explore(seed)) seen.add(each)
    } catch (cause) {
      throw new Error(`seed ${seed}: ${String(cause)}`, { cause })
    }
  t.same([...seen].toSorted(), [
    'calling',
    'held',
    'probe',
    'queued',
    'retrying',
    'scouting',
    'suspect',
    'watching',
  ])
})
