import { manualClock } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { decodeEntry, encodeEntry, type Leader } from '../../src/backends/shared/entry-codec.ts'
import { sharedOrdering } from '../../src/backends/shared/shared-ordering.ts'
import { Recorder } from '../../src/conformance/recorder.ts'
import { SharedTable } from '../support/shared-table.ts'

/** A table with a scripted process of an earlier release, which leads at first. */
function setUp(t: Test) {
  const [table, clock] = [new SharedTable(() => 0.5, { isInstant: true }), manualClock()]
  const leaders = () => table.entries.slice(1).flatMap(({ bytes }) => decodeEntry(bytes).leader ?? [])
  const append = (leader: Omit<Leader, 'term'>) => {
    const { number, id } = table.entries.at(-1)!
    const bytes = encodeEntry({ previous: id, leader: { ...leader, term: number + 1 }, batches: [] })
    table.entries.push({ number: number + 1, id: id + 1, bytes })
  }
  /** The earlier process reads the log, and takes over after any resignation but the probes that it knows. */
  const look = (known: readonly string[]) => {
    const { nodeId, address = '' } = leaders().at(-1)!
    if (nodeId === 0 && !known.includes(address)) append({ nodeId: 7, address: undefined })
  }
  append({ nodeId: 7, address: undefined })
  const open = async () => {
    const [ordering, recorder] = [sharedOrdering(table.log({ hears: false }), { clock }), new Recorder()]
    await ordering.follow(recorder)
    t.teardown(() => clock.settle(ordering.close()))
    /** Takes over as a node with a command does. */
    const lead = async () => {
      const { leaderId = 0, isOwn } = recorder.leads!
      if (!isOwn) await ordering.ask(leaderId, Uint8Array.of(0)).catch(() => undefined)
      await clock.advance(10)
      return recorder.leads!.isOwn
    }
    return { ordering, lead }
  }
  return { clock, leaders, append, look, open }
}

t.test('an idle leader is found, although it reads only at its next heartbeat', async (t) => {
  const { clock, look, open } = setUp(t)
  const { ordering, lead } = await open()
  await lead()
  t.equal(ordering.hasOlderProcesses!(), undefined)
  await clock.advance(2_100)
  look([])
  await clock.advance(600)
  await lead()
  t.equal(ordering.hasOlderProcesses!(), true)
})

t.test('a process is found only for the features that it lacks', async (t) => {
  const { clock, look, open } = setUp(t)
  const [{ ordering, lead }] = [await open(), await open()]
  const verdict = async (feature: 'history' | 'stored-tags', known: readonly string[]) => {
    await lead()
    t.equal(ordering.hasOlderProcesses!(feature), undefined)
    await clock.advance(900)
    look(known)
    await clock.advance(2_000)
    await lead()
    return ordering.hasOlderProcesses!(feature)
  }
  t.equal(await verdict('history', ['probe']), false)
  t.equal(await verdict('stored-tags', ['probe']), true)
  await clock.advance(3_000)
  t.equal(await verdict('stored-tags', ['probe', 'probe:stored-tags']), false)
})

t.test('probes become rare while an older process lives, and resume when a process closes', async (t) => {
  const { clock, leaders, append, look, open } = setUp(t)
  const { ordering, lead } = await open()
  const probes = () => leaders().filter(({ nodeId }) => nodeId === 0).length
  const askFor = async (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      if ((await lead()) && ordering.hasOlderProcesses!('stored-tags') === false) t.fail('it was missed')
      await clock.advance(10)
      look(['probe'])
      await clock.advance(980)
    }
  }
  await askFor(600)
  const early = probes()
  await askFor(600)
  t.ok(early <= 13 && probes() - early <= 2, `${early} probes in ten minutes, then ${probes() - early}`)
  append({ nodeId: 0, address: undefined })
  await clock.advance(2_000)
  t.equal(ordering.hasOlderProcesses!('stored-tags'), undefined)
  await clock.advance(2_700)
  t.equal(ordering.hasOlderProcesses!('stored-tags'), false)
})
