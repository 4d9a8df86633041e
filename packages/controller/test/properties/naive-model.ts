import assert from 'node:assert/strict'
import type { Image, RecordOf } from '@quorate/store'
import { type Controller, controller } from '../../src/definition.ts'
import type { Partition } from '../../src/state/partition.ts'

type Row = Readonly<Record<string, unknown>>

/** The fields of each table's key. */
const keys = new Map(
  Object.entries(controller).flatMap(([name, part]) =>
    part.kind === 'table' ? [[name, [part.key].flat()] as const] : [],
  ),
)

/** The metadata as objects in maps: nothing is packed, shared, counted or indexed, and no fold of the controller's is used. */
export class NaiveModel {
  readonly #tables = new Map(Array.from(keys.keys(), (name) => [name, new Map<string, Row>()]))
  readonly #values = new Map<string, unknown>()

  apply(record: RecordOf<Controller>): void {
    if ('data' in record) this.#follow(record)
    else if ('delete' in record) this.#table(record.type).delete(JSON.stringify([record.delete].flat()))
    else if (keys.has(record.type)) this.#set(record.type, record.set as Row)
    else this.#values.set(record.type, record.set)
  }

  /** Holds that `image` has the same rows and values, and has counted them right. */
  assertEqual(image: Image<Controller>): void {
    for (const [name, value] of this.#values) assert.deepEqual((image as Row)[name], value)
    for (const [name, rows] of this.#tables) {
      const found = (image as Row)[name] as Iterable<Row> & { readonly size: number }
      assert.deepEqual(new Map(Array.from(found, (row) => [keyOf(name, row), row])), rows)
      assert.equal(found.size, rows.size)
    }
    const { rows } = image.partitions
    const count = (is: (partition: Partition) => boolean): number => this.#partitions({}).filter(is).length
    assert.equal(
      rows.misled,
      count(({ leader, replicas }) => leader !== replicas[0]),
    )
    assert.equal(
      rows.reassigning,
      count((one) => one.addingReplicas.length + one.removingReplicas.length > 0),
    )
    for (const [tally, is] of [
      [rows.offline, ({ leader }: Partition) => leader === -1],
      [rows.underReplicated, ({ isr, replicas }: Partition) => isr.length < replicas.length],
    ] as const) {
      const byTopic = Map.groupBy(this.#partitions({}).filter(is), ({ topicId }) => topicId)
      assert.equal(tally.total, count(is))
      for (const { topicId } of image.topics)
        assert.equal(tally.of(topicId), byTopic.get(topicId)?.length ?? 0)
      assert.deepEqual([...tally.topics()], [...byTopic.keys()].toSorted())
    }
    for (const { brokerId } of [{ brokerId: -1 }, ...image.brokers])
      assert.equal(
        rows.leaderships(brokerId),
        count(({ leader }) => leader === brokerId),
      )
  }

  #follow({ type, data }: Extract<RecordOf<Controller>, { readonly data: unknown }>): void {
    switch (type) {
      case 'UnregisterBroker':
        return this.#delete('brokers', data)
      case 'BrokerRegistrationChange':
        return this.#set('brokers', { ...this.#where('brokers', { brokerId: data.brokerId })[0], ...data })
      case 'RemoveTopic':
        this.#delete('configs', { resourceType: 2, resourceName: this.#where('topics', data)[0]?.['name'] })
        this.#delete('partitions', data)
        return this.#delete('topics', data)
      case 'PartitionChange':
        return this.#change(
          this.#partitions({ topicId: data.topicId, partitionId: data.partitionId })[0]!,
          data,
        )
      case 'ClearElr':
        return this.#where('topics', data.topicName === '' ? {} : { name: data.topicName })
          .flatMap(({ topicId }) => this.#partitions({ topicId }))
          .filter((one) => one.eligibleLeaderReplicas.length + one.lastKnownElr.length > 0)
          .forEach((one) => this.#change(one, { eligibleLeaderReplicas: [], lastKnownElr: [] }))
    }
  }

  #change(partition: Partition, change: Row): void {
    const leaderEpoch = partition.leaderEpoch + ('leader' in change ? 1 : 0)
    this.#set('partitions', {
      ...partition,
      ...change,
      leaderEpoch,
      partitionEpoch: partition.partitionEpoch + 1,
    })
  }

  #partitions(fields: Row): readonly Partition[] {
    return this.#where('partitions', fields) as readonly Partition[]
  }

  #where(name: string, fields: Row): readonly Row[] {
    const wanted = Object.entries(fields)
    return [...this.#table(name).values()].filter((row) =>
      wanted.every(([field, value]) => row[field] === value),
    )
  }

  #set(name: string, row: Row): void {
    this.#table(name).set(keyOf(name, row), row)
  }

  #delete(name: string, fields: Row): void {
    for (const row of this.#where(name, fields)) this.#table(name).delete(keyOf(name, row))
  }

  #table(name: string): Map<string, Row> {
    return this.#tables.get(name)!
  }
}

function keyOf(name: string, row: Row): string {
  return JSON.stringify(keys.get(name)!.map((field) => row[field]))
}
