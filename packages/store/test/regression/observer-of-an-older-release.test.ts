import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { MarkWriter } from '../../src/node/rewrite/mark-writer.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const announcing = (...features: string[]) => JSON.stringify({ features })

/** The only voter, which has just become the leader. The log has the announcement of an observer with the id 7. */
function newLeader(ofObserver: string) {
  const clock = manualClock()
  const members = [{ id: 1, isVoter: true }]
  const memberSchemas = new Map([
    [1, announcing('history', 'stored-tags')],
    [7, ofObserver],
    [2 ** 32, '{}'],
  ])
  const ordering = { nodeId: 1, members: { list: async () => members } }
  const options: Any = { ordering, replica: { folded: { memberSchemas } }, clock, commandTimeoutMs: 4_000 }
  return { clock, members, marks: new MarkWriter(options) }
}

t.test('a new leader gives an observer of an older release time to reconnect', async (t) => {
  const { clock, members, marks } = newLeader(announcing('history'))
  t.equal(await marks.olderProcess('stored-tags'), 'node 7')
  t.equal(await marks.olderProcess('history'), undefined)
  await clock.advance(29_000)
  t.equal(await marks.olderProcess('stored-tags'), 'node 7')
  members.push({ id: 7, isVoter: false })
  await clock.advance(60_000)
  t.equal(await marks.olderProcess('stored-tags'), 'node 7', 'and waits for its upgrade once it has')
})

t.test('an observer that does not return blocks nothing for good', async (t) => {
  const { clock, marks } = newLeader(announcing('history'))
  await clock.advance(30_000)
  t.equal(await marks.olderProcess('stored-tags'), undefined)
})

t.test('an upgraded observer delays nothing', async (t) => {
  t.equal(await newLeader(announcing('history', 'stored-tags')).marks.olderProcess('stored-tags'), undefined)
})
