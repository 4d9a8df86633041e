import t from 'tap'
import { CommandHistory } from '../../src/store/command-history.ts'

t.test('a command that appears at two offsets was executed twice', async (t) => {
  const history = new CommandHistory()
  const { id } = history.issue()
  history.carriedOut(id, 3)
  // Another node folds the same record.
  history.carriedOut(id, 3)
  t.throws(() => history.carriedOut(id, 5), { message: /^one offset per record/ })
})

t.test('a command that is acknowledged must be in the log', async (t) => {
  const history = new CommandHistory()
  t.throws(() => history.acknowledged(history.issue()), { message: /^what is acknowledged is committed/ })
})

t.test('a command that was refused is never done, before or after', async (t) => {
  const history = new CommandHistory()
  const [first, second] = [history.issue(), history.issue()]
  history.notDone(first)
  t.throws(() => history.carriedOut(first.id, 0), { message: /^refused and lost appends are absent/ })
  history.carriedOut(second.id, 0)
  t.throws(() => history.notDone(second), { message: /^refused and lost appends are absent/ })
})

t.test('a command comes after everything acknowledged before it was issued', async (t) => {
  const history = new CommandHistory()
  const first = history.issue()
  history.carriedOut(first.id, 7)
  history.acknowledged(first)
  t.equal(history.knownEnd, 8)
  const second = history.issue()
  t.throws(() => history.carriedOut(second.id, 6), { message: /^appends in real-time order/ })
})

t.test('two callers never receive the same counter value', async (t) => {
  const history = new CommandHistory()
  history.counted(history.issue(), 1, 4)
  history.counted(history.issue(), 2, 4)
  t.throws(() => history.counted(history.issue(), 1, 4), { message: /^a counter gives each number once/ })
})
