import t from 'tap'
import { checkFactor } from '../../src/records/balancing.ts'

const violation = /^the balancer keeps the replication factor/
const assigned = (replicas: number[], addingReplicas: number[] = [], removingReplicas: number[] = []) => ({
  replicas,
  addingReplicas,
  removingReplicas,
})

t.test('the balancer may redirect a reassignment that raises the replication factor', async (t) => {
  t.doesNotThrow(() => checkFactor('t-0', assigned([1, 2, 3], [3]), assigned([1, 2, 4], [4])))
})

t.test('a move or a redirection that changes the replication factor is reported', async (t) => {
  t.throws(() => checkFactor('t-0', assigned([1, 2]), assigned([1, 2, 4], [4])), violation)
  t.throws(() => checkFactor('t-0', assigned([1, 2, 3]), assigned([1, 4, 2, 3], [4], [2, 3])), violation)
  t.throws(() => checkFactor('t-0', assigned([1, 3, 2], [3], [2]), assigned([1, 2, 4], [4])), violation)
})
