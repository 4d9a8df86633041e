// Virtual time.
import t from 'tap'
import { advanceStore, command, connectStore, given, openStore } from '../../src/index.ts'
import { freeAddress } from '@quorate/base/testing'

const definition = { since: command({}, {}, (_tx, _input, at) => at.restoredAt) }

t.test(
  'a command gets the offset of the latest restore, on the leader, in a read and in a test',
  async (t) => {
    const options = { path: t.testdir(), id: 1, peers: { 1: await freeAddress() } }
    {
      await using store = await openStore(definition, options)
      t.equal(await store.execute.since(), 0)
    }
    const offset = await advanceStore(definition, options)
    await using store = await openStore(definition, options)
    await using client = connectStore(definition, { peers: options.peers })
    t.ok(offset > 0)
    t.same([await store.execute.since(), await client.read.since()], [offset, offset])
    t.equal(given(definition, [], { restoredAt: 5 }).when.since().answer, 5)
  },
)
