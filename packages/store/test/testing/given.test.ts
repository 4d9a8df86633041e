import t from 'tap'
import { command, given } from '../../src/index.ts'

t.test('a command receives the times and the caller that the test sets', async (t) => {
  const look = command({}, {}, (_tx, _input, { now, up, principal }) => ({ now, up, principal }))
  const world = { now: 5, up: 3, principal: 'User:alice' }
  t.same(given({ look }, [], world).when.look().answer, world)
})
