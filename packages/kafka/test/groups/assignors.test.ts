import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import type { Assignment, Assignor, Cohort, Topic } from '../../src/assignors/assignor.ts'
import { range } from '../../src/assignors/range.ts'
import { uniform } from '../../src/assignors/uniform.ts'

type Targets = ReturnType<Assignor>

const namesOf = (assignment: Assignment): string[] =>
  [...assignment].flatMap(([topicId, partitions]) => partitions.map((partition) => `${topicId}:${partition}`))

/** A group whose members have arbitrary previous targets, with duplicates and partitions that do not exist. */
function randomGroup(seed: number, maxCohorts: number): Cohort[] {
  const random = seededRandom(seed)
  const upTo = (max: number) => Array.from({ length: 1 + Math.floor(random() * max) }, (_, index) => index)
  const topics = upTo(6).map((index) => ({ topicId: `t${index}`, partitionCount: upTo(20).length }))
  const targetOf = (density: number): Assignment =>
    new Map(
      upTo(7)
        .map((index) => [`t${index}`, upTo(22).filter(() => random() < density)] as const)
        .filter(([, partitions]) => partitions.length > 0),
    )
  return upTo(maxCohorts).map((cohort) => ({
    topics: topics.filter(() => random() < 0.6),
    members: upTo(5).map((index) => ({
      memberId: `m${cohort}-${index}`,
      instanceId: null,
      target: targetOf(random() ** 3),
    })),
  }))
}

function withTargets(cohorts: readonly Cohort[], targets: Targets): Cohort[] {
  return cohorts.map(({ topics, members }) => ({
    topics,
    members: members.map((member) => ({ ...member, target: targets.get(member.memberId) ?? new Map() })),
  }))
}

/** Whether every partition has exactly one owner, which subscribes to it. */
function isComplete(cohorts: readonly Cohort[]): boolean {
  const topics = new Set(cohorts.flatMap((cohort) => cohort.topics))
  const owned = cohorts.flatMap(({ members }) => members.flatMap(({ target }) => namesOf(target)))
  const isValid = ({ topics: subscribed, members }: Cohort) =>
    members
      .flatMap(({ target }) => Array.from(target))
      .every(
        ([id, partitions]) =>
          partitions.at(-1)! < subscribed.find(({ topicId }) => topicId === id)!.partitionCount,
      )
  const count = [...topics].reduce((sum, { partitionCount }) => sum + partitionCount, 0)
  return owned.length === count && new Set(owned).size === count && cohorts.every(isValid)
}

function isBalanced(cohorts: readonly Cohort[]): boolean {
  const all = cohorts.flatMap(({ topics, members }) =>
    members.map(({ target }) => ({ topics, target, load: namesOf(target).length })),
  )
  return all.every((rich) =>
    all.every(
      (poor) => poor.load > rich.load - 2 || !poor.topics.some(({ topicId }) => rich.target.has(topicId)),
    ),
  )
}

const seeds = Array.from({ length: 400 }, (_, seed) => seed)

t.test(
  'uniform assigns every partition once, is balanced, and changes nothing in a second run',
  async (t) => {
    const failing = seeds.filter((seed) => {
      const before = randomGroup(seed, 6)
      const after = withTargets(before, uniform(before))
      const again = uniform(after)
      const isSticky = after.every(({ members }) =>
        members.every(({ memberId, target }) => again.get(memberId) === target),
      )
      return !isComplete(after) || !isBalanced(after) || !isSticky
    })
    t.same(failing, [])
  },
)

t.test(
  'with one subscription, uniform moves only what a joining member gets or a leaving one had',
  async (t) => {
    const failing = seeds.filter((seed) => {
      const group = randomGroup(seed, 1)
      const [{ topics, members }] = withTargets(group, uniform(group)) as [Cohort]
      const lost = (targets: Targets, among: Cohort['members']) =>
        among.flatMap(({ memberId, target }) =>
          namesOf(target).filter((name) => !namesOf(targets.get(memberId)!).includes(name)),
        )
      const joined = uniform([
        { topics, members: [...members, { memberId: 'new', instanceId: null, target: new Map() }] },
      ])
      const total = members.flatMap(({ target }) => namesOf(target)).length
      if (lost(joined, members).length !== Math.floor(total / (members.length + 1))) return true
      const rest = members.slice(1)
      return rest.length > 0 && lost(uniform([{ topics, members: rest }]), rest).length > 0
    })
    t.same(failing, [])
  },
)

t.test('range assigns every partition once', async (t) => {
  const groups = seeds.map((seed) => randomGroup(seed, 6))
  t.same(
    seeds.filter((seed) => !isComplete(withTargets(groups[seed]!, range(groups[seed]!)))),
    [],
  )
})

t.test('range co-partitions topics, and orders static members first by instance id', async (t) => {
  const topics: Topic[] = ['t', 'u'].map((topicId) => ({ topicId, partitionCount: 4 }))
  const members = Object.entries({ a: null, b: 'y', c: 'x' }).map(([memberId, instanceId]) => ({
    memberId,
    instanceId,
    target: new Map(),
  }))
  t.same(
    Array.from(
      range([{ topics, members }]),
      ([memberId, target]) => `${memberId} ${namesOf(target).join(' ')}`,
    ),
    ['c t:0 t:1 u:0 u:1', 'b t:2 u:2', 'a t:3 u:3'],
  )
})
