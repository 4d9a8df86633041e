// Virtual time.
import { systemClock } from '@quorate/base'
import t from 'tap'
import {
  cancelReassignment,
  listReassignments,
  reassignedOutput,
  reassignedView,
  reassignmentsOutput,
  reassignmentsTable,
  reassignmentState,
  reassignmentStateOutput,
  startReassignment,
  waitForReassignment,
} from '../../src/admin/reassign.ts'
import { parseReassignment, readReassignment } from '../../src/admin/reassignment-file.ts'
import { openCluster } from './cluster.ts'

const move = (partition: number, replicas: number[]) => ({ topic: 'orders', partition, replicas })

t.test('replicas are moved as a file says, and back', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const assignments = [1, 2].map((id, partitionIndex) => ({ partitionIndex, brokerIds: [id] }))
  await cluster.execute.createTopics({ topics: [{ name: 'orders', assignments }] })
  const wanted = [move(0, [3]), move(1, [2])]
  for (const [wrong, error] of [
    [move(7, [1]), 'UNKNOWN_TOPIC_OR_PARTITION'],
    [move(1, [2, 2]), 'INVALID_REPLICA_ASSIGNMENT'],
    [move(1, [9]), 'INVALID_REPLICA_ASSIGNMENT'],
  ] as const) {
    t.match((await startReassignment(cluster, [move(0, [3]), wrong])).partitions, [{ error }])
    t.same(await listReassignments(cluster), [], 'the valid entry is not started')
  }
  const started = reassignedOutput.parse(await startReassignment(cluster, wanted))
  t.match(reassignedView(started), '2 of 2 partitions')

  const moving = reassignmentsOutput.parse(await listReassignments(cluster))
  t.same(moving, [
    { topic: 'orders', partition: 0, replicas: [3, 1], adding: [3], removing: [1], inSync: [1] },
  ])
  t.match(reassignmentsTable(moving), /orders +0 +3 1 +3 +1 +1/)
  const states = reassignmentStateOutput.parse(await reassignmentState(cluster, [...wanted, move(7, [1])]))
  t.same(
    states.map(({ state }) => state),
    ['moving', 'done', 'missing'],
  )

  const reports: string[] = []
  const report = (text: string): void => void reports.push(text)
  const { signal } = new AbortController()
  const waiting = waitForReassignment(
    cluster,
    undefined,
    { clock: systemClock, signal, report },
    { pollIntervalMs: 1 },
  )
  while (reports.length === 0) await new Promise(setImmediate)
  await cluster.sync('orders', 0, [1, 3])
  t.same(await waiting, [{ topic: 'orders', partition: 0, state: 'done' }])
  t.equal(reports[0], '0 of 1 partitions moved')

  const { partitions } = started.previous
  await startReassignment(cluster, partitions)
  t.equal((await listReassignments(cluster)).length, 1, 'it goes back')
  t.match(await cancelReassignment(cluster), { partitions: [{ partition: 0, error: undefined }] })
  t.same(await listReassignments(cluster), [])
  t.match(await cancelReassignment(cluster, wanted), {
    partitions: [{ error: 'NO_REASSIGNMENT_IN_PROGRESS' }, {}],
  })
  await t.rejects(startReassignment(cluster, [{ ...move(0, [1]), topic: 'payments' }]), {
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
})

t.test('a file says where it is wrong', async (t) => {
  const partition = { ...move(0, [1]), log_dirs: ['any'] }
  t.same(parseReassignment(JSON.stringify({ version: 1, partitions: [partition] }), 'x'), [move(0, [1])])
  for (const [text, why] of [
    ['{', /^x:1: /],
    ['{}', /partitions/],
    [JSON.stringify({ partitions: [] }), /lists no partitions/],
    [JSON.stringify({ version: 2, partitions: [partition] }), /version/],
    [JSON.stringify({ partitions: [{ ...partition, replicas: ['1'] }] }), /partitions\.0\.replicas/],
    [JSON.stringify({ partitions: [partition, partition] }), /orders-0 is listed twice/],
  ] as const)
    t.throws(() => parseReassignment(text, 'x'), { code: 'REASSIGNMENT_FILE_INVALID', message: why })
  await t.rejects(readReassignment(`${t.testdir()}/nowhere`), { code: 'REASSIGNMENT_FILE_INVALID' })
})
