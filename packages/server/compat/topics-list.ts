import * as current from '../src/topics/topics-file.ts'

/** Release ef621f8 returned the list of topics itself. That use is deprecated: read `topics`. */
type TopicsList = current.TopicsFile & readonly current.WantedTopic[]

/** Lends `file` the members of its list. They are not enumerable, so it still prints, spreads and compares as before. */
function asList(file: current.TopicsFile): TopicsList {
  const { topics } = file
  for (const key of [...Reflect.ownKeys(topics), ...Reflect.ownKeys(Array.prototype)]) {
    if (key in file) continue
    const member: unknown = Reflect.get(topics, key)
    Object.defineProperty(file, key, { value: typeof member === 'function' ? member.bind(topics) : member })
  }
  return file as TopicsList
}

/**
 * Parses KafkaTopic resources, one per document or in a `List`. `name` is the file's name in error messages.
 *
 * @throws TOPICS_FILE_INVALID: invalid YAML, an invalid resource, a duplicate topic, or no topic at all
 */
export function parseTopics(text: string, name: string): TopicsList {
  return asList(current.parseTopics(text, name))
}

/**
 * Reads a UTF-8 or UTF-16 file of Strimzi `KafkaTopic` resources, of at most 64 MiB. See {@link parseTopics}.
 *
 * @throws TOPICS_FILE_NOT_READABLE, TOPICS_FILE_INVALID, or the signal's reason
 */
export async function readTopicsFile(path: string, options?: current.ReadTopicsOptions): Promise<TopicsList> {
  return asList(await current.readTopicsFile(path, options))
}
