/** Runs drawn deployments on a store, and checks the property of evolution. */
import { errorCode, silentLogger, sleep, systemClock } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { z } from 'zod'
import type * as Store from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { inMemory } from '../../support/versions.ts'
import { changed, isSound, objectOf } from './draw.ts'
import { type Lie, lieIn } from './judge.ts'
import {
  inputOf,
  leaf,
  type LeafName,
  normalizers,
  type ObjectType,
  schemaOf,
  shapeOf,
  textOf,
  type Type,
} from './types.ts'

/** The store of this checkout or of a release. */
export type Release = typeof Store

/** One definition, and what it writes. */
interface Deployment {
  readonly change: string
  readonly root: ObjectType
  /** Only a table has these. */
  readonly key: { readonly name: 'id' | 'email'; readonly type: LeafName }
  readonly index?: 'index' | 'unique'
  readonly hasMoreParts?: boolean
  readonly inputs: readonly { readonly id: string; readonly email: string; readonly fields: unknown }[]
  readonly takesSnapshot: boolean
}

export interface Plan {
  readonly seed: number
  readonly part: 'table' | 'value' | 'event'
  readonly hasHistory: boolean
  readonly deployments: readonly Deployment[]
}

/** What a deployment after the first has met. */
export interface Outcome {
  readonly isDryRunOk: boolean
  readonly isRefused: boolean
  readonly warnings: readonly string[]
  readonly values: readonly unknown[]
  /** A read has failed, which is not silent. */
  readonly isUnreadable: boolean
}

/** A call has failed in a way that no schema should cause. */
export interface Failure {
  readonly failure: string
}

/** A schema, a change, and in half of the plans its rollback or a second change. */
export function planOf(seed: number): Plan {
  const random = seededRandom(seed)
  const part = random.pick(['table', 'value', 'event', 'event'] as const)
  let root = objectOf(random, 1 + random.upTo(4))
  while (!isSound(root)) root = objectOf(random, 3)
  const first = { change: 'none', root, key: { name: 'id', type: 'string' } } as const
  const second = next(first, part, random)
  const third = random.pick([
    [],
    [],
    [{ ...first, change: `roll back: ${second.change}` }],
    [{ ...first, change: `roll back: ${second.change}` }],
    [next(second, part, random)],
  ])
  const deployments = Array.from([first, second, ...third], (version) => ({
    ...version,
    takesSnapshot: random.chance(0.3),
    // Keys repeat, so that the log also has rows that were replaced.
    inputs: Array.from({ length: 1 + random.upTo(4) }, () => ({
      id: random.pick(['a', 'b', 'c', 'Ann', ' d']),
      email: random.pick(['x', 'y', 'z']),
      fields: inputOf(version.root, random),
    })),
  }))
  return { seed, part, hasHistory: part === 'event' && random.chance(0.5), deployments }
}

type Version = Omit<Deployment, 'inputs' | 'takesSnapshot'>

function next(version: Version, part: Plan['part'], random: SeededRandom): Version {
  if (random.chance(0.01)) return { ...version, change: 'add parts', hasMoreParts: true }
  if (part === 'table' && random.chance(0.08))
    return random.pick<Version>([
      { ...version, change: 'add an index', index: random.pick(['index', 'unique'] as const) },
      { ...version, change: 'change the key', key: { ...version.key, name: 'email' } },
      { ...version, change: 'normalize the key', key: { name: 'id', type: random.pick(normalizers) } },
    ])
  const { name, root } = changed(version.root, random)
  return { ...version, change: name, root }
}

/** The type of what the part returns. */
function returnedBy({ root, key }: Version, part: Plan['part']): Type {
  const keys = [
    { name: 'id', type: leaf(key.type) },
    { name: 'email', type: leaf('string') },
  ]
  return part === 'table' ? { ...root, fields: [...keys, ...root.fields] } : root
}

function definitionOf(
  { command, event, renamedFrom, table, value }: Release,
  plan: Plan,
  version: Version,
): Any {
  const fields = shapeOf((returnedBy(version, plan.part) as ObjectType).fields, renamedFrom)
  const options = { writes: 'output' } as const
  const indexes = version.index && { [version.index]: ['email'] }
  const r: Any = {
    table: () => table(1, fields, { key: version.key.name, ...indexes, ...options } as Any),
    value: () => value(1, z.object(fields), initialOf(version.root) as Any, options),
    event: () => event(1, fields, options),
  }[plan.part]()
  const put = command(
    { r },
    fields,
    (tx: Any, input) => void (plan.part === 'event' ? tx.r(input) : tx.r.set(input)),
  )
  const more = version.hasMoreParts && {
    t: table(2, { id: z.int() }, { key: 'id' }),
    v: value(3, z.int(), 0),
    e: event(4, {}),
    c: command({}, {}, () => 0),
  }
  return { r, put, ...more }
}

function initialOf(root: Type): unknown {
  const random = seededRandom(1)
  for (let attempt = 0; attempt < 20; attempt++) {
    const { success, data } = schemaOf(root).safeParse(inputOf(root, random))
    if (success) return data
  }
  return undefined
}

/**
 * Deploys each definition in turn, until one is refused.
 *
 * @param releaseAt - the release that runs a deployment
 * @returns undefined if the store takes one of the definitions for invalid
 */
export async function outcomesOf(
  plan: Plan,
  releaseAt: (deployment: number) => Release,
): Promise<(Outcome | Failure)[] | undefined> {
  const place = inMemory()
  const outcomes: (Outcome | Failure)[] = []
  let isDryRunOk = true
  try {
    for (const [i, deployment] of plan.deployments.entries()) {
      const release = releaseAt(i)
      const warnings: string[] = []
      const logger = { ...silentLogger, warn: (_: unknown, text?: string) => void warnings.push(text!) }
      const options = {
        ...(await place()),
        logger,
        ...(plan.hasHistory && { history: 'permanent' as const }),
      }
      await using store: Any = await release
        .openStore(definitionOf(release, plan, deployment), options)
        .catch((error: unknown) => {
          if (errorCode(error) !== 'STORE_DEFINITION_CHANGED') throw error
          return undefined
        })
      if (store === undefined)
        return [...outcomes, { isDryRunOk, isRefused: true, warnings, values: [], isUnreadable: false }]
      if (i > 0) {
        await sleep(systemClock, 100)
        outcomes.push({ isDryRunOk, isRefused: false, warnings: [...warnings], ...(await read(store, plan)) })
      }
      const following = plan.deployments[i + 1]
      if (following === undefined) break
      for (const { fields, ...keys } of deployment.inputs)
        await store.execute
          .put({ ...(plan.part === 'table' && keys), ...(fields as object) })
          .catch((error: unknown) => {
            if (!/^STORE_(INPUT_INVALID|RECORD_INVALID|UNIQUE_VIOLATION)$/.test(errorCode(error) ?? ''))
              throw error
          })
      if (deployment.takesSnapshot) await store.snapshot()
      isDryRunOk = (await release.dryRunUpgrade(store, definitionOf(release, plan, following))).ok
    }
  } catch (error) {
    if (errorCode(error) === 'STORE_DEFINITION_INVALID') return undefined
    outcomes.push({ failure: String(error) })
  }
  return outcomes
}

async function read(
  store: Any,
  { part, hasHistory }: Plan,
): Promise<Pick<Outcome, 'values' | 'isUnreadable'>> {
  const values: unknown[] = []
  try {
    if (part === 'table') values.push(...store.image.r)
    else if (part === 'value') values.push(store.image.r)
    else if (hasHistory) for await (const { data } of store.events()) values.push(data)
    else for await (const { record } of await retained(store)) values.push(record.data)
    return { values, isUnreadable: false }
  } catch (error) {
    if (!errorCode(error)?.endsWith('_UNREADABLE')) throw error
    return { values, isUnreadable: true }
  }
}

/** The records that the log has not compacted. */
async function retained(store: Any): Promise<AsyncIterable<Any>> {
  const probe = store.history()[Symbol.asyncIterator]()
  const after = await probe.next().then(
    () => 0,
    (error: Any) => (errorCode(error) === 'STORE_HISTORY_GONE' ? error.details.offset : 0),
  )
  await probe.return?.()
  return store.history({ after })
}

/** The first value of an outcome that lacks the output type of its deployment. */
export function lieOf(plan: Plan, step: number, { values }: Outcome): Lie | undefined {
  const type = returnedBy(plan.deployments[step + 1]!, plan.part)
  return values.map((value) => lieIn(type, value)).find(Boolean)
}

export function describe({ seed, part, hasHistory, deployments }: Plan): string {
  const versions = deployments.map(
    (each) =>
      `\n  ${each.change}: ${textOf(returnedBy(each, part))}${each.takesSnapshot ? ', then a snapshot' : ''}`,
  )
  return `seed ${seed}, ${part}${hasHistory ? ' with history' : ''}:${versions.join('')}`
}
