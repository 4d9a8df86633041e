import { setImmediate } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { openRaft, type StateMachine } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

type Sleep = (ms: number) => Promise<void>

/** A single voter. `write` proposes a batch, and returns the number of batches applied a second later. */
async function nodeWith(t: Test, readyOf: (sleep: Sleep) => NonNullable<StateMachine['ready']>) {
  const clock = manualClock()
  const quorum = memoryQuorum({ voters: [1], clock, random: seededRandom(1) })
  const ready = readyOf((ms) => new Promise((resolve) => void clock.setTimer(ms, resolve)))
  let applied = 0
  const stateMachine: StateMachine = {
    apply: (batches) => void (applied += batches.filter(({ payload }) => payload.length === 1).length),
    leadership() {},
    ready,
  }
  const raft = openRaft({ ...quorum.node(1), stateMachine })
  t.teardown(() => clock.settle(raft.close()))
  await clock.advance(1_000)
  return async function write(): Promise<number> {
    raft.propose(Buffer.from('x'))
    await clock.advance(1_000)
    return applied
  }
}

t.test('a `ready` that has returned undefined is asked until it does so again', async (t) => {
  let isUp = true
  const write = await nodeWith(t, (sleep) => () => (isUp ? undefined : sleep(50)))
  t.equal(await write(), 1)
  isUp = false
  t.equal(await write(), 1)
  isUp = true
  t.equal(await write(), 3)
})

async function ticks(count: number): Promise<void> {
  for (let tick = 0; tick < count; tick += 1) await new Promise((resolve) => process.nextTick(resolve))
}

const promising: Record<string, Parameters<typeof nodeWith>[1]> = {
  'is async': (sleep) => async () => await sleep(50),
  'always returns a promise': (sleep) => () => sleep(50),
  'returns a new promise for its last write each time': (sleep) => {
    let calls = 0
    let lastWrite: Promise<void> | undefined
    return () => {
      if (++calls > 100) throw new Error('Raft asks without applying')
      const written = lastWrite?.then(() => undefined)
      lastWrite ??= sleep(1_500)
      return written
    }
  },
  'keeps returning promises for the next tick': () => {
    let calls = 0
    return () => {
      if (++calls > 100) throw new Error('Raft asks without applying')
      return calls === 1 ? undefined : new Promise((resolve) => process.nextTick(resolve))
    }
  },
  'keeps returning promises that resolve before the event loop turns': () => {
    let calls = 0
    return () => {
      if (++calls > 2_000) throw new Error('Raft asks without applying')
      return calls === 1 ? undefined : ticks(5)
    }
  },
  'keeps returning a promise that has resolved': (sleep) => {
    let calls = 0
    let last: Promise<void> | undefined
    return () => {
      if (++calls > 100) throw new Error('Raft asks without applying')
      return calls === 1 ? undefined : (last ??= sleep(50))
    }
  },
}
for (const [title, readyOf] of Object.entries(promising))
  t.test(`a \`ready\` that ${title} gets every batch`, async (t) => {
    const write = await nodeWith(t, readyOf)
    t.same([await write(), await write()], [1, 2])
  })

t.test(
  '`ready` is asked again after a second write that completes in the same turn of the event loop',
  async (t) => {
    const writes: Promise<void>[] = []
    const write = await nodeWith(t, () => () => writes.shift())
    writes.push(setImmediate(), setImmediate(), new Promise(() => undefined))
    t.equal(await write(), 0)
  },
)
