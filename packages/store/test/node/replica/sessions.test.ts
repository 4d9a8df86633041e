import t from 'tap'
import { maxSessions, Sessions } from '../../../src/node/replica/sessions.ts'

t.test('an answer is kept until its sender has acknowledged it', async (t) => {
  const sessions = new Sessions<string>()
  const session = { id: 1, bornAt: 0 }
  t.match(sessions.recall(session, 0), { kind: 'new' })
  sessions.keep(session, 0, 0, 'first', 1)
  t.match(sessions.recall(session, 0), { kind: 'answered', answer: 'first' })
  sessions.keep(session, 1, 1, 'second', 2)
  t.match(sessions.recall(session, 0), { kind: 'acknowledged' })
  t.match(sessions.recall(session, 1), { kind: 'answered', answer: 'second' })
  t.match(sessions.recall(session, 2), { kind: 'new' })
})

t.test('a command of an evicted session is never treated as new', async (t) => {
  const sessions = new Sessions<string>()
  const oldest = { id: 0, bornAt: 0 }
  for (let id = 0; id <= maxSessions; id++) sessions.keep({ id, bornAt: id }, 0, 0, 'done', id + 1)
  t.match(sessions.recall(oldest, 0), { kind: 'session-expired' })
  t.match(sessions.recall({ id: -1, bornAt: maxSessions + 1 }, 0), { kind: 'new' })
  const restored = Sessions.restore(sessions.entries(), sessions.forgottenBefore)
  t.match(restored.recall(oldest, 0), { kind: 'session-expired' })
  t.match(restored.recall({ id: 5, bornAt: 5 }, 0), { kind: 'answered' })
})
