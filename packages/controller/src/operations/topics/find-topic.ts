import type { Image } from '@quorate/store'
import type { cluster } from '../../state/cluster.ts'
import type { Topic } from '../../state/topics.ts'

type Topics = Pick<Image<typeof cluster>, 'topics'>

/** The topic with a name; undefined if there is none. */
export function topicNamed({ topics }: Topics, name: string): Topic | undefined {
  const [topic] = topics.where({ name })
  return topic
}

/**
 * The name of a topic that differs from `name` only in `.` and `_`, so that their metric names would collide. It costs one
 * index lookup for each such character, however many topics there are.
 */
export function collidingName({ topics }: Topics, name: string): string | undefined {
  const words = name.split(/[._]/)
  const find = (beginning: string, at: number): string | undefined => {
    if (at === words.length) return topicNamed({ topics }, beginning)?.name
    for (const separator of ['.', '_']) {
      const longer = beginning + separator + words[at]
      const [some] = topics.by('name').prefix(longer)
      const found = some && find(longer, at + 1)
      if (found !== undefined) return found
    }
    return undefined
  }
  return words.length === 1 ? undefined : find(words[0]!, 1)
}
