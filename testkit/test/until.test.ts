import t from 'tap'
import { eventually, until } from '../src/index.ts'

const fail = () => Promise.reject(new Error('refused'))

t.test('until polls, passes an error on, and quotes its condition at the deadline', async (t) => {
  let polls = 0
  await until(() => ++polls === 3)
  t.equal(polls, 3)
  await t.rejects(until(fail), { message: 'refused' })
  await t.rejects(
    until(() => polls < 0, { timeoutMs: 20 }),
    { message: /polls < 0/ },
  )
})

t.test('eventually retries after an error, and reports the last one at the deadline', async (t) => {
  let polls = 0
  await eventually('it answers', () => ++polls === 3 || fail())
  t.equal(polls, 3)
  await t.rejects(eventually('it answers', fail, { timeoutMs: 20 }), {
    message: /it answers/,
    cause: { message: 'refused' },
  })
})
