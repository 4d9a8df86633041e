import { afterOthers } from '@quorate/base/internal'
import { ServerError } from '../errors.ts'
import { mebibyte, readText, tooLarge } from '../files/read-text.ts'
import { readYaml, type YamlPart } from '../files/read-yaml.ts'
import {
  anyResource,
  ignoredKeysOf,
  type KafkaTopic,
  kafkaTopic,
  mayBeTopic,
  misplacedOptOut,
  optOutOf,
  unknownKind,
} from './strimzi.ts'

/** The desired state of a topic. The cluster's defaults apply to absent fields. */
export interface WantedTopic {
  readonly name: string
  readonly partitions?: number
  readonly replicationFactor?: number
  /** Topic configs by their Kafka names. As in Kafka, every value is a string. */
  readonly configs: Readonly<Record<string, string>>
}

/** The content of a topics file. */
export interface TopicsFile {
  /** The managed topics, in file order. */
  readonly topics: readonly WantedTopic[]
  /** The number of other resources, by kind. */
  readonly others: ReadonlyMap<string, number>
  /** Topics that must be neither changed nor deleted, with the Strimzi annotation that says so. Absent if there are none. */
  readonly unmanaged?: ReadonlyMap<string, string>
  /** Describes the first skipped resource that may be a misspelt topic. If present, do not delete topics that the file lacks. */
  readonly suspect?: string
  /** Unknown keys that have no effect, such as `metadata.owner`. Absent if there are none. */
  readonly ignoredKeys?: readonly string[]
}

/** Options of {@link readTopicsFile}. */
export interface ReadTopicsOptions {
  /** Stops the parsing of a long file. */
  readonly signal?: AbortSignal
  /** Called with the number of resources read so far, once every 1,000. */
  readonly onProgress?: (resources: number) => void
}

const maxBytes = 64 * mebibyte

/**
 * Reads a UTF-8 or UTF-16 file of Strimzi `KafkaTopic` resources, of at most 64 MiB. See {@link parseTopics}.
 *
 * @throws TOPICS_FILE_NOT_READABLE, TOPICS_FILE_INVALID (the message names the document and the line), or the signal's reason
 */
export async function readTopicsFile(
  path: string,
  { signal, onProgress }: ReadTopicsOptions = {},
): Promise<TopicsFile> {
  const collector = new TopicCollector()
  let count = 0
  for (const part of resourcesOf(readText(path, { maxBytes, unreadable, invalid }), path)) {
    collector.add(part)
    if (++count % 1_000 !== 0) continue
    onProgress?.(count)
    await afterOthers()
    signal?.throwIfAborted()
  }
  return collector.finish(path)
}

/**
 * Parses KafkaTopic resources, one per document or in a `List`, as Helm and kubectl read them. `name` is the file's name in
 * error messages. Empty documents are skipped, and other resources are counted.
 *
 * A topic's name is `spec.topicName`, or else `metadata.name`. The controller validates names and configs.
 *
 * @throws TOPICS_FILE_INVALID: invalid YAML, an invalid resource, a duplicate topic, or no topic at all
 */
export function parseTopics(text: string, name: string): TopicsFile {
  if (text.length > maxBytes) throw invalid(tooLarge(name, maxBytes))
  const collector = new TopicCollector()
  for (const part of resourcesOf(text, name)) collector.add(part)
  return collector.finish(name)
}

function resourcesOf(text: string, name: string): Iterable<YamlPart> {
  return readYaml(text, { name, invalid, kubernetes: true, listKey: 'items' })
}

class TopicCollector {
  readonly #topics = new Map<string, WantedTopic>()
  readonly #unmanaged = new Map<string, string>()
  readonly #others = new Map<string, number>()
  readonly #ignoredKeys = new Set<string>()
  #suspect: string | undefined

  add(part: YamlPart): void {
    const resource = part.peek(anyResource)
    const { kind } = resource
    if (kind === 'KafkaTopic') return this.#addTopic(part)
    // A second `items` key would have replaced the first.
    if (part.hasList) return void part.as(anyResource)
    const unknown = unknownKind(resource)
    if (unknown !== undefined) throw invalid(part.at(['kind'], unknown))
    if (mayBeTopic(resource))
      this.#suspect ??= part.at(['kind'], `the kind "${kind}" is skipped, but may be meant as a KafkaTopic`)
    this.#others.set(kind, (this.#others.get(kind) ?? 0) + 1)
  }

  finish(name: string): TopicsFile {
    if (this.#topics.size + this.#unmanaged.size === 0)
      throw invalid(`${name}: the file contains no KafkaTopic`)
    return {
      topics: [...this.#topics.values()],
      others: this.#others,
      ...(this.#unmanaged.size > 0 && { unmanaged: this.#unmanaged }),
      ...(this.#ignoredKeys.size > 0 && { ignoredKeys: [...this.#ignoredKeys] }),
      ...(this.#suspect !== undefined && { suspect: this.#suspect }),
    }
  }

  #addTopic(part: YamlPart): void {
    const resource = part.as(kafkaTopic)
    for (const key of ignoredKeysOf(part.data)) this.#ignoredKeys.add(key)
    const misplaced = misplacedOptOut(part, resource)
    if (misplaced !== undefined) throw invalid(misplaced)
    const topic = wantedTopic(resource)
    const { name } = topic
    if (this.#topics.has(name) && optOutOf(resource) === undefined)
      throw invalid(part.at([], `the topic "${name}" is defined twice`))
    // Strimzi moves a topic to another resource by unmanaging the old one, so the managed resource counts.
    const optOut = optOutOf(resource)
    if (optOut === undefined) {
      this.#topics.set(name, topic)
      this.#unmanaged.delete(name)
    } else if (!this.#topics.has(name)) this.#unmanaged.set(name, optOut)
  }
}

function wantedTopic({ metadata, spec }: KafkaTopic): WantedTopic {
  // String() joins a list with commas, as Strimzi does.
  const configs = Object.entries(spec.config ?? {}).map(([key, value]) => [key, String(value)] as const)
  return {
    name: spec.topicName ?? metadata.name,
    ...(spec.partitions === undefined ? {} : { partitions: spec.partitions }),
    ...(spec.replicas === undefined ? {} : { replicationFactor: spec.replicas }),
    configs: Object.fromEntries(configs),
  }
}

function unreadable(what: string, options: ErrorOptions): ServerError {
  return new ServerError(
    'TOPICS_FILE_NOT_READABLE',
    `the topics file ${what}`,
    'Pass a readable file',
    options,
  )
}

function invalid(what: string): ServerError {
  return new ServerError(
    'TOPICS_FILE_INVALID',
    what,
    'Correct the file; docs/reference/files.md describes its format',
  )
}
