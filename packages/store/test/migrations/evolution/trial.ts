/** Runs drawn deployments on a store, and checks the property of evolution. */
import { isDeepStrictEqual } from 'node:util'
import { errorCode, silentLogger, sleep, systemClock } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { z } from 'zod'
import type * as Store from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { inMemory } from '../../support/versions.ts'
import { changed, isSound, objectOf } from './draw.ts'
import { type Lie, lieIn } from './judge.ts'
import {
  hasUndeclared,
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
  /** Undefined after another release, whose dry run has other rules, and where a later write or snapshot decides. */
  readonly isDryRunOk: boolean | undefined
  readonly keepsLayout: boolean
  readonly refusal: string | undefined
  readonly warnings: readonly string[]
  /** After a refusal, as the previous definition reads them. */
  readonly values: readonly unknown[]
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
 * @param writer - the release that runs the first deployment
 * @returns undefined if the store takes one of the definitions for invalid
 */
export async function outcomesOf(
  plan: Plan,
  release: Release,
  writer: Release,
): Promise<(Outcome | Failure)[] | undefined> {
  const place = inMemory()
  const outcomes: (Outcome | Failure)[] = []
  const warnings: string[] = []
  let appends = 0
  async function open(by: Release, version: Version): Promise<Any> {
    const { log } = (await place()) as Any
    const append = log.append.bind(log)
    log.append = (bytes: Uint8Array) => (appends++, append(bytes))
    const logger = { ...silentLogger, warn: (_: unknown, text?: string) => void warnings.push(text!) }
    const history = plan.hasHistory && { history: 'permanent' as const }
    return await by.openStore(definitionOf(by, plan, version), { log, logger, ...history })
  }
  let isDryRunOk: boolean | undefined
  let stored: unknown[] = []
  try {
    for (const [i, deployment] of plan.deployments.entries()) {
      const previous = plan.deployments[i - 1]
      const by = previous === undefined ? writer : release
      // The upgrade's step: earlier releases have not recorded the text of a transform.
      if (i === 1 && writer !== release && hasUndeclared(previous!.root))
        await (await open(release, previous!)).close()
      const keepsLayout =
        previous !== undefined && layoutOf(release, plan, previous) === layoutOf(release, plan, deployment)
      const before = appends
      let refusal: string | undefined
      await using store: Any = await open(by, deployment).catch((error: unknown) => {
        if (errorCode(error) !== 'STORE_DEFINITION_CHANGED') throw error
        if (appends > before) throw new Error('a refused start has written')
        refusal = String(error)
        return open(release, previous!)
      })
      if (previous !== undefined) {
        await sleep(systemClock, 100)
        const values = await read(store, plan)
        if (refusal ? !isDeepStrictEqual(structuredClone(values), stored) : values.length !== stored.length)
          throw new Error('stored values are lost')
        outcomes.push({ isDryRunOk, keepsLayout, refusal, warnings: warnings.splice(0), values })
      }
      const following = plan.deployments[i + 1]
      if (following === undefined || refusal !== undefined) break
      for (const { fields, ...keys } of deployment.inputs)
        await store.execute
          .put({ ...(plan.part === 'table' && keys), ...(fields as object) })
          .catch((error: unknown) => {
            if (!/^STORE_(INPUT_INVALID|RECORD_INVALID|UNIQUE_VIOLATION)$/.test(errorCode(error) ?? ''))
              throw error
            if (/is stored as|has text that|does not match its/.test(String(error)))
              throw new Error(`an output of zod lacks its type: ${String(error)}`)
          })
      if (deployment.takesSnapshot) await store.snapshot()
      // Without the symbol of carried fields and the methods of frozen collections, which differ between releases.
      stored = structuredClone(await read(store, plan))
      isDryRunOk =
        by === release
          ? wouldOpen(await release.dryRunUpgrade(store, definitionOf(release, plan, following)))
          : undefined
    }
  } catch (error) {
    if (errorCode(error) === 'STORE_DEFINITION_INVALID') return undefined
    outcomes.push({ failure: String(error) })
  }
  return outcomes
}

/** A dry run also lists the events that break a rule, which a start does not check. */
function wouldOpen({ offset, problems, rejected, rows, events }: Store.DryRunReport): boolean | undefined {
  // An empty store opens with any definition, but the dry run expects a write before that.
  if (offset === 0) return undefined
  // It judges the next snapshot, which omits a default that an earlier record has spelled out.
  if (rows.some(({ message }) => /had the default .*, which was removed/.test(message))) return undefined
  const misfits = events?.listed.filter(({ message }) => !message.includes('the schema rejects')) ?? []
  return problems.length + rejected + misfits.length === 0
}

/** The outline without the types inside packed values, and without the values of enums. */
function layoutOf(release: Release, plan: Plan, version: Version): string {
  const outline = release.outline(definitionOf(release, plan, version))['1']
  return JSON.stringify(outline, (key, value: unknown) =>
    key === 'packed' || key === 'one' ? undefined : value,
  )
}

async function read(store: Any, { part, hasHistory }: Plan): Promise<unknown[]> {
  if (part === 'table') return [...store.image.r]
  if (part === 'value') return [store.image.r]
  if (hasHistory) return await Array.fromAsync(store.events(), ({ data }: Any) => data)
  return await Array.fromAsync(await retained(store), ({ record }: Any) => record.data)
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
