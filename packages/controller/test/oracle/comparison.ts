import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import type { Image, RowChange, RowChanges } from '@quorate/store'
import type { Controller } from '../../src/definition.ts'
import type { Partition } from '../../src/state/partition.ts'
import { assertInvariants } from './invariants.ts'
import type { KafkaAnswer, Line } from './kafka.ts'
import { assertAnswered, assertEligible, assertFencedOnce } from './kafka-fault.ts'
import { abandonedBy, isBlocked, isStranded } from './known-differences.ts'
import { Names } from './names.ts'
import { askOurs, operations } from './operations/index.ts'
import { OurController } from './our-controller.ts'
import { periodic } from './periodic.ts'
import { assertRequestOrder, plain, sameAnswer } from './answers.ts'
import { assertLossless, translated } from './records.ts'
import { settingsOf } from './setups.ts'

/** Asks ours what Kafka's controller was asked, and sees that all comes to the same. */
export class Comparison {
  readonly #ours: OurController
  readonly #names = new Names()
  readonly #differences: string[] = []
  #theirs
  #end = 0
  #answer: unknown

  /** @param bootstrap - what Kafka's controller began with */
  constructor(first: Line, bootstrap: KafkaAnswer, partitionsInTurn: number) {
    const records = translated(bootstrap.records, 0)
    this.#ours = new OurController(
      [{ type: 'clusterId', set: 'oracle' }, ...records],
      partitionsInTurn,
      settingsOf(first.arguments ?? []),
    )
    this.#theirs = this.#ours.state
    this.#end = bootstrap.records.length
  }

  /** Our last answer. */
  get answer(): unknown {
    return this.#answer
  }

  /** Where Kafka's log ends. */
  get end(): number {
    return this.#end
  }

  /** Kafka's cluster, in its own names. */
  get image(): Image<Controller> {
    return this.#ours.engine.imageOf(this.#theirs)
  }

  /**
   * @param answers - Kafka's
   * @returns how each part of it went, as `operation CODE`
   * @throws KafkaFault; and if an answer, a row or an invariant is not as it should be
   */
  step(line: Line, answers: readonly KafkaAnswer[]): readonly string[] {
    const reached = answers.map((answer) => (answer.op === 'background' ? this.#ran(answer) : []))
    return [...reached.flat(), ...this.#answered(line, answers.at(-1)!), ...this.#differences.splice(0)]
  }

  #answered(line: Line, answer: KafkaAnswer): readonly string[] {
    const { op, request } = line
    if (op === 'tick') {
      this.#ours.upMs = (answer.response as { ms: number }).ms - 1_700_000_000_000
      return []
    }
    const operation = operations[op]
    assert(operation !== undefined, `nobody has said what ${op} is here`)
    assert.equal(answer.error, undefined, 'Kafka answers')
    const isComparable = this.#sameChanges(answer, () => {
      this.#answer = askOurs(this.#ours, { ...line, request: this.#names.ours(request) })
    })
    if (!isComparable) return [`${op} DIFFERENCE a reassignment removes a replica earlier`]
    const theirs = this.#names.ours(answer.response)
    // A topic that is deleted by id is answered with its name, so it cannot be matched here.
    if (op !== 'deleteTopics') assertRequestOrder(request, this.#answer)
    const compared = operation.theirs?.(theirs, request as object) ?? theirs
    return sameAnswer(op, plain(this.#answer, operation.unordered), plain(compared, operation.unordered))
  }

  #ran(answer: KafkaAnswer): readonly string[] {
    assertFencedOnce(answer, this.image)
    this.#ours.upMs = answer.ms! - 1_700_000_000_000
    this.#sameChanges(answer, () => periodic(this.#ours, answer))
    return answer.records.length > 0 ? [answer.task!] : []
  }

  /**
   * Has `run` ours do what Kafka's controller did, and compares what has changed.
   *
   * @returns false after a known difference, which may change the response too
   */
  #sameChanges(answer: KafkaAnswer, run: () => void): boolean {
    assertAnswered(answer)
    const { records, offset } = answer
    const { engine } = this.#ours
    const theirsBefore = this.#theirs
    const oursBefore = this.#ours.state
    const written = engine.encodeRecords(translated(records, offset))
    assertLossless(records, engine.recordsOf(written))
    this.#theirs = engine.fold(this.#theirs, written, { now: 0 })
    for (const { after } of engine.changes(theirsBefore, this.#theirs).partitions)
      if (after !== undefined) assertEligible(after)
    const { topics, partitions } = this.image
    this.#ours.placed = (name, partitionId) => {
      const [topic] = topics.where({ name })
      return topic && partitions.get([topic.topicId, partitionId])?.replicas
    }
    run()
    if (records.some(({ type }) => type === 'CLEAR_ELR_RECORD'))
      this.#strand(engine.changes(theirsBefore, this.#theirs))
    const hasUndone = this.#undoRemovals(engine.imageOf(theirsBefore))
    const ours = engine.imageOf(this.#ours.state)
    const theirChanges = engine.changes(theirsBefore, this.#theirs)
    const ourChanges = engine.changes(oursBefore, this.#ours.state)
    this.#learn(theirChanges, ours)
    const theirToken = Array.from(theirChanges.tokens).find(({ before }) => before === undefined)
    const ourToken = Array.from(ourChanges.tokens).find(({ before }) => before === undefined)
    if (theirToken?.after && ourToken?.after) this.#names.learn(theirToken.after, ourToken.after)
    this.#end = offset + records.length
    const read = { currentMetadataOffset: this.#ours.state.offset - 1 }
    this.#names.learn({ currentMetadataOffset: this.#end - 1 }, read)
    for (const table of Object.keys(theirChanges) as (keyof typeof theirChanges)[]) {
      if (ownTables.has(table)) continue
      const theirRows = Array.from(theirChanges[table] as Changes, ({ key, before, after }) => ({
        key: this.#names.ours(key, 'topicId'),
        before: this.#names.ours(before),
        after: this.#names.ours(after),
      }))
      const ourRows = Array.from(ourChanges[table] as Changes).filter(
        ({ before, after }) => !hasUndone || !isDeepStrictEqual(before, after),
      )
      assert.deepEqual(byKey(ourRows), byKey(theirRows), `${table} are as Kafka has them`)
      if (table !== 'partitions') continue
      for (const { after } of ourRows) if (after !== undefined) assertInvariants(ours, after as Partition)
    }
    return !hasUndone
  }

  /** Continues with Kafka's partitions where only ours has completed a reassignment or dropped a replica. @returns whether there were any */
  #undoRemovals(before: Image<Controller>): boolean {
    const { engine, image } = this.#ours
    const records = Array.from(this.image.partitions).flatMap((theirs) => {
      const abandoned = abandonedBy(before.partitions.get([theirs.topicId, theirs.partitionId]), theirs)
      if (!isBlocked(theirs) && abandoned.length === 0) return []
      const set = this.#names.ours(theirs) as Partition
      const own = image.partitions.get([set.topicId, set.partitionId])!
      if (isDeepStrictEqual(own, set)) return []
      const target = set.replicas.filter((id) => !set.removingReplicas.includes(id))
      const kept = (ids: readonly number[]): number[] =>
        ids.filter((id) => !abandoned.includes(id) || own.replicas.includes(id))
      const isComplete = own.addingReplicas.length + own.removingReplicas.length === 0
      assert(
        !isComplete || set.addingReplicas.every((id) => own.isr.includes(id)),
        'added replicas are in sync',
      )
      // An abandoned replica that stays has another position than in Kafka.
      const ownTarget = own.replicas.filter((id) => !own.removingReplicas.includes(id))
      assert.deepEqual(
        [[...ownTarget, ...own.removingReplicas], own.addingReplicas, own.removingReplicas],
        isComplete || isBlocked(theirs)
          ? [target, [], []]
          : [kept(set.replicas), set.addingReplicas, kept(set.removingReplicas)],
      )
      return [{ type: 'partitions', set } as const]
    })
    if (records.length > 0)
      this.#ours.state = engine.fold(this.#ours.state, engine.encodeRecords(records), { now: 0 })
    return records.length > 0
  }

  /** Continues with Kafka's partitions where only ours has kept the eligible leaders, and is unchanged. */
  #strand({ partitions }: RowChanges<Controller>): void {
    const { engine, image } = this.#ours
    const records = Array.from(partitions).flatMap(({ before, after }) => {
      if (!isStranded(before, after)) return []
      const set = this.#names.ours(after) as Partition
      assert.deepEqual(image.partitions.get([set.topicId, set.partitionId]), this.#names.ours(before))
      return [{ type: 'partitions', set } as const]
    })
    if (records.length === 0) return
    this.#ours.state = engine.fold(this.#ours.state, engine.encodeRecords(records), { now: 0 })
    this.#differences.push('DIFFERENCE a partition without a leader keeps its eligible leaders')
  }

  /** New topics, registrations and entries have names of their own in each log. */
  #learn({ topics, brokers, acls }: RowChanges<Controller>, ours: Image<Controller>): void {
    for (const { after } of topics) {
      const [topic] = after === undefined ? [] : ours.topics.where({ name: after.name })
      if (after && topic) this.#names.learn(after, topic)
    }
    for (const { after } of acls) {
      const { id: _, ...acl } = after ?? {}
      const [same] = after === undefined ? [] : ours.acls.where(acl)
      if (after && same) this.#names.learn(after, same)
    }
    for (const { key, after } of brokers) {
      const broker = ours.brokers.get(key)
      if (after && broker) this.#names.learn(after, broker)
    }
  }
}

/** Tables that Kafka has no records for, and that say nothing of what was decided. */
const ownTables: ReadonlySet<string> = new Set(['silences'])

type Changes = Iterable<RowChange<unknown, unknown>>

function byKey(changes: Changes): object {
  return Object.fromEntries(Array.from(changes, ({ key, ...change }) => [JSON.stringify(key), change]))
}
