import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import { fromKRaft, toKRaft } from '../../src/index.ts'
import { assertInvariants, assertStep } from '../oracle/invariants.ts'
import { askOurs } from '../oracle/operations/index.ts'
import { OurController } from '../oracle/our-controller.ts'
import { randomLines } from '../oracle/script.ts'
import { NaiveModel } from './naive-model.ts'

const periodic = ['fenceSilentBrokers', 'balanceLeaders', 'electUncleanLeaders', 'sweepExpiredTokens']

/**
 * Runs random operations, valid and not. After each batch the controller crashes, and goes on with what its newest snapshot and the
 * log behind that come to. By the seed, another one leads then never, sometimes, or always: also in the middle of an operation.
 *
 * @param count - is told of each operation, batch and type of record
 * @throws if an image differs from the naive model, or a partition breaks an invariant
 */
export function runSequence(seed: number, length: number, count: (what: string) => void): void {
  const random = seededRandom(seed)
  const ours = new OurController([], random.pick([1, 2, 500]))
  const failoverChance = random.pick([0, 0.1, 1])
  const { engine } = ours
  const model = new NaiveModel()
  const log: Uint8Array[] = []
  let snapshot = { pieces: [...engine.snapshot(ours.state)], batches: 0 }
  const replay = (from: typeof ours.state, first: number) =>
    log.slice(first).reduce((state, batch) => engine.fold(state, batch, { now: 0 }), from)

  ours.onBatch = (batch, before) => {
    count('batches')
    log.push(batch)
    for (const [i, record] of engine.recordsOf(batch).entries()) {
      count(record.type)
      model.apply(record)
      const theirs = toKRaft(record)
      if (theirs === undefined) assert.match(record.type, /^(clusterId|sweeps|turns|silences)$/)
      else
        assert.deepEqual(engine.recordsOf(engine.encodeRecords([fromKRaft(theirs, before.offset + i)!])), [
          record,
        ])
    }
    model.assertEqual(ours.image)
    for (const change of engine.changes(before, ours.state).partitions) assertStep(ours.image, change)

    if (random.chance(0.3)) snapshot = { pieces: [...engine.snapshot(ours.state)], batches: log.length }
    const loader = engine.loader()
    for (const piece of snapshot.pieces) loader.add(piece)
    const restarted = replay(loader.finish(), snapshot.batches)
    assert.equal(restarted.hash, ours.state.hash)
    ours.state = restarted
    model.assertEqual(ours.image)
    if (random.chance(failoverChance)) ours.failOver()
  }

  const features = { 'eligible.leader.replicas.version': random.pick([0, 1]) }
  ours.run('beginCluster', { clusterId: 'oracle', features })
  for (const line of randomLines(seed, length, ours)) {
    const { op, ms = 0 } = line
    count('operations')
    ours.upMs += ms
    if (op === 'tick') for (const command of periodic) ours.run(command)
    else askOurs(ours, line)
    for (const partition of ours.image.partitions) assertInvariants(ours.image, partition)
  }
  model.assertEqual(engine.imageOf(replay(engine.empty, 0)))
}
