import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { decodeEntry, encodeEntry } from '../../src/backends/shared/entry-codec.ts'
import { sharedOrdering } from '../../src/backends/shared/shared-ordering.ts'
import { Recorder } from '../../src/conformance/recorder.ts'
import { SharedTable } from '../support/shared-table.ts'

/** Whether a process claims the leadership within the 2.6 s for which a probe of release 0.13 may wait. */
async function claimsAfter(address: string | undefined): Promise<boolean> {
  const table = new SharedTable(() => 0.5, { isInstant: true })
  const clock = manualClock()
  const append = (leader: { nodeId: number; address: string | undefined }): void => {
    const { number, id } = table.entries.at(-1)!
    const bytes = encodeEntry({ previous: id, leader: { ...leader, term: number + 1 }, batches: [] })
    table.entries.push({ number: number + 1, id: id + 1, bytes })
  }
  append({ nodeId: 7, address: undefined })
  append({ nodeId: 0, address })
  const ordering = sharedOrdering(table.log({ hears: false }), { clock })
  await ordering.follow(new Recorder())
  await clock.advance(2_600)
  const hasClaimed = table.entries
    .slice(1)
    .some(({ bytes }) => decodeEntry(bytes).leader?.nodeId === ordering.nodeId)
  await clock.settle(ordering.close())
  return hasClaimed
}

t.test('a process takes over after a resignation, but not after a probe of release 0.13', async (t) => {
  t.ok(await claimsAfter(undefined))
  for (const address of ['probe', 'probe:stored-tags', 'probe:consumer-options'])
    t.notOk(await claimsAfter(address), address)
})
