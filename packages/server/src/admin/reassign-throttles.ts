import { errorCode } from '@quorate/base'
import { changeConfigs, type ConfigChanges, describeConfigs } from './configs.ts'
import type { Controllers } from './controllers.ts'
import { failIfRefused } from './outcome.ts'

/** A partition's replicas before and after its reassignment. */
interface Move {
  readonly topic: string
  readonly partition: number
  readonly from: readonly number[]
  readonly to: readonly number[]
}

const replicaConfigs = ['leader.replication.throttled.replicas', 'follower.replication.throttled.replicas']
const rateConfigs = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']

/** Whether a topic's config lists its throttled replicas. */
export function isThrottleList(config: string): boolean {
  return replicaConfigs.includes(config)
}

/** Sets the configs that `kafka-reassign-partitions --throttle` sets: current replicas send slowly, and new ones fetch slowly. */
export async function throttleMoves(
  controllers: Controllers,
  moves: readonly Move[],
  bytesPerSecond: number,
): Promise<void> {
  const topics = Array.from(
    Map.groupBy(moves, ({ topic }) => topic),
    ([name, same]): ConfigChanges => {
      const list = (of: (move: Move) => readonly number[]): string =>
        [...new Set(same.flatMap((move) => of(move).map((id) => `${move.partition}:${id}`)))].join(',')
      const values = [list(({ from }) => from), list(({ from, to }) => to.filter((id) => !from.includes(id)))]
      return {
        kind: 'topic',
        name,
        set: new Map(replicaConfigs.map((config, at) => [config, values[at]!])),
        unset: [],
      }
    },
  )
  const set = new Map(rateConfigs.map((config) => [config, String(bytesPerSecond)]))
  const brokers = Array.from(
    new Set(moves.flatMap(({ from, to }) => [...from, ...to])),
    (id): ConfigChanges => ({ kind: 'broker', name: String(id), set, unset: [] }),
  )
  failIfRefused(await changeConfigs(controllers, [...topics, ...brokers]))
}

/**
 * Removes the throttles of those `topics` that have no moving partition. If it has removed any and nothing is moving, it
 * removes the rates of all brokers too. A caller who may not change configs removes nothing.
 */
export async function removeThrottles(
  controllers: Controllers,
  topics: readonly string[],
  listMoving: () => Promise<readonly { readonly topic: string }[]>,
): Promise<void> {
  const unset = async (
    kind: 'broker' | 'topic',
    names: readonly string[],
    configs: readonly string[],
  ): Promise<boolean> => {
    const described = await describeConfigs({ ...controllers, read: controllers.execute }, kind, names)
    const changes = described
      .filter((resource) => resource.configs.some(({ name }) => configs.includes(name)))
      .map(({ name }): ConfigChanges => ({ kind, name, set: new Map(), unset: configs }))
    failIfRefused(await changeConfigs(controllers, changes))
    return changes.length > 0
  }
  try {
    const moving = new Set((await listMoving()).map(({ topic }) => topic))
    const done = [...new Set(topics)].filter((topic) => !moving.has(topic))
    if (done.length > 0 && (await unset('topic', done, replicaConfigs)) && moving.size === 0)
      await unset('broker', [], rateConfigs)
  } catch (error) {
    if (errorCode(error) !== 'STORE_NOT_AUTHORIZED') throw error
  }
}
