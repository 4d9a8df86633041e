import { PackedReader, type PartitionSummary } from './packed-partition.ts'
import { inString, type PackedTopic, partitionCount, startOf, stringsOf, summaryIn } from './packed-topic.ts'
import { PartitionBuffer } from './partition-buffer.ts'

/** Packs one partition. */
export type Pack = (into: PartitionBuffer) => PartitionSummary

// Partitions are added sequentially, so one shared buffer holds those that are not in a string yet, for one topic at a time.
const added = new PartitionBuffer()
let adding: OpenTopic | undefined
const changed = new PartitionBuffer()
const reader = new PackedReader()

/** A topic that is being written. */
export class OpenTopic {
  readonly topicId: string
  /** Excludes the last string while partitions are being added to it. */
  readonly #strings: string[]
  /** Computed on first use. */
  #count: number | undefined

  constructor(topicId: string, topic: PackedTopic | undefined) {
    this.topicId = topicId
    this.#strings = stringsOf(topic).slice()
  }

  copy(): OpenTopic {
    return new OpenTopic(this.topicId, this.packed)
  }

  /** How many partitions it has. */
  get count(): number {
    return (this.#count ??= partitionCount(this.packed))
  }

  /** Its packed form, valid until the next write; undefined if it has no partitions. */
  get packed(): PackedTopic | undefined {
    this.#gather()
    return this.#strings.length > 1 ? this.#strings : this.#strings[0]
  }

  /** The summary of a partition; undefined if there is none. */
  summary(partitionId: number): PartitionSummary | undefined {
    // This is asked for every added partition, so answer without unpacking.
    return partitionId === this.#count ? undefined : summaryIn(this.packed, partitionId)
  }

  /** Appends a partition. */
  add(pack: Pack): PartitionSummary {
    const { count } = this
    if (adding !== this || count % inString === 0) {
      if (adding !== undefined) adding.#gather()
      if (count % inString > 0) added.copy(this.#strings.pop() as string)
      // oxlint-disable-next-line typescript/no-this-alias -- it says whose partitions the buffer holds
      adding = this
    }
    const summary = pack(added)
    this.#count = count + 1
    return summary
  }

  /** Repacks an existing partition; `old` is positioned at its previous state. */
  change(
    partitionId: number,
    pack: (into: PartitionBuffer, old: PackedReader) => PartitionSummary,
  ): PartitionSummary {
    this.#gather()
    const place = Math.floor(partitionId / inString)
    const text = this.#strings[place] as string
    const start = startOf(text, partitionId % inString)
    const end = reader.at(text, start).number() + reader.position
    changed.clear()
    const summary = pack(changed, reader)
    // `join` gives a flat string; `+` would give a rope that retains the old one.
    this.#strings[place] = [text.slice(0, start), changed.text, text.slice(end)].join('')
    return summary
  }

  /** Removes the last partition. */
  removeLast(): void {
    this.#gather()
    const count = this.count - 1
    const last = this.#strings.pop() as string
    if (count % inString > 0) this.#strings.push(last.slice(0, startOf(last, count % inString)))
    this.#count = count
  }

  /** Turns the added partitions into a string. */
  #gather(): void {
    if (adding !== this) return
    adding = undefined
    const { text } = added
    added.clear()
    if (text !== '') this.#strings.push(text)
  }
}
