import {
  findTopicIds as findIds,
  findTopicNames as findNames,
} from '../../../src/operations/topics/find-topics.ts'
import { coded } from '../answers.ts'
import type { Operation, World } from '../operation.ts'
import { anyTopic } from './topics.ts'
import { uuid } from './uuid.ts'

const some = (world: World): readonly string[] => [...new Set([anyTopic(world), anyTopic(world)])]

export const findTopicIds: Operation = {
  unordered: ['topics'],
  request: (world) => ({ names: some(world) }),
  ours({ engine, state }, request) {
    const { names } = request as { readonly names: readonly string[] }
    return { topics: coded(findIds(engine.imageOf(state), names)) }
  },
}

export const findTopicNames: Operation = {
  unordered: ['topics'],
  request(world) {
    const topics = some(world).flatMap((name) => Array.from(world.image.topics.where({ name })))
    return { topicIds: [uuid(0), uuid(99), ...topics.map(({ topicId }) => topicId)] }
  },
  ours({ engine, state }, request) {
    const { topicIds } = request as { readonly topicIds: readonly string[] }
    return { topics: coded(findNames(engine.imageOf(state), topicIds)) }
  },
}
