import t from 'tap'
import type { Event } from '../../src/core.ts'

type Released =
  | 'begin'
  | 'tick'
  | 'request'
  | 'response'
  | 'failure'
  | 'written'
  | 'settled'
  | 'checkpoint'
  | 'snapshot-stored'
  | 'snapshot-complete'
  | 'snapshot-refused'
  | 'snapshot-made'
  | 'propose'
  | 'read'
  | 'transfer'
  | 'change-voters'
  | 'cancel-voter-change'
  | 'fitness'
  | 'resign'

t.test('a switch over the events of release 0.9 stays exhaustive', async (t) => {
  const isExhaustive: Event['type'] extends Released ? true : false = true
  t.ok(isExhaustive, 'the compiler checks this')
})
