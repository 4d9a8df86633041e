import { registerHooks } from 'node:module'
import type { CoreConfig } from '../../src/core/config.ts'
import type { Core, StepTime } from '../../src/core/core.ts'
import type { ReplicaStart } from '../../src/core/state/replica.ts'

/** A core whose private fields can be seen: `#epoch` is called `_epoch`. */
export type OpenCore = Core & Record<string, unknown>

const coreSources = new URL('../../src/core/', import.meta.url).href

/** An injected bug: `replace` takes the place of `find` in a file below `src/core`. */
export interface Edit {
  readonly file: string
  readonly find: string
  readonly replace: string
}

let copies = 0

/**
 * Loads a copy of the core with its private fields open, so that its whole state can be copied, compared and hashed.
 *
 * The code is otherwise the one that ships. A field that somebody adds is part of the state from then on; a
 * hand-written copy would forget it and take two states for one.
 */
export async function loadOpenCore(
  edits: readonly Edit[] = [],
): Promise<(start: ReplicaStart, time: StepTime) => OpenCore> {
  const query = `?open=${(copies += 1)}`
  const hooks = registerHooks({
    resolve(specifier, context, nextResolve) {
      const resolved = nextResolve(specifier, context)
      const isOfCopy = context.parentURL?.endsWith(query) === true && resolved.url.startsWith(coreSources)
      return isOfCopy ? { ...resolved, url: resolved.url + query } : resolved
    },
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context)
      if (!url.endsWith(query)) return loaded
      const here = edits.filter(({ file }) => url === coreSources + file + query)
      const source = here.reduce(edited, sourceText(loaded.source))
      return { ...loaded, source: source.replaceAll(/#([A-Za-z]\w*)/g, '_$1') }
    },
  })
  const loading = import(`${coreSources}core.ts${query}`) as Promise<{ Core: typeof Core }>
  const copy = await loading.finally(() => hooks.deregister())
  return (start, time) => new copy.Core(start, time) as OpenCore
}

function edited(source: string, { file, find, replace }: Edit): string {
  if (!source.includes(find)) throw new Error(`${file} lacks ${find}`)
  return source.replace(find, () => replace)
}

/** Constants and functions that every copy shares. */
const shared = new Set(['config', '_config', '_random'])

function sourceText(source: unknown): string {
  return typeof source === 'string' ? source : new TextDecoder().decode(source as Uint8Array)
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}

/** A copy that shares nothing that changes. Two references to one object stay that: a core finds itself among the voters by identity. */
export function clone<Value>(value: Value, made = new Map<unknown, unknown>()): Value {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  return made.getOrInsertComputed(value, () => copyOf(value, made)) as Value
}

function copyOf(value: object, made: Map<unknown, unknown>): object {
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, clone(item, made)]))
  if (value instanceof Set) return new Set(value)
  if (Array.isArray(value)) return value.map((item) => clone(item, made))
  const copy = Object.create(Object.getPrototypeOf(value)) as Record<string, unknown>
  for (const [key, item] of Object.entries(value)) copy[key] = shared.has(key) ? item : clone(item, made)
  return copy
}

/** Equal for equal states, whatever order maps and sets were filled in. */
export function fingerprint(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Uint8Array) return `b${value.join()}`
  if (value instanceof Map) return `M${[...value].map(fingerprint).toSorted(compare).join()}`
  if (value instanceof Set) return `S${[...value].map(fingerprint).toSorted(compare).join()}`
  if (Array.isArray(value)) return `[${value.map(fingerprint).join()}]`
  let text = '{'
  for (const [key, item] of Object.entries(value)) {
    if (!shared.has(key) && item !== undefined) text += `${key}:${fingerprint(item)},`
  }
  return `${text}}`
}

/** Takes `ms` from every point in time in `value`: everything that is called `...Ms`, and nothing in the configuration. */
export function shiftTime(value: unknown, ms: number): void {
  if (typeof value !== 'object' || value === null) return
  if (value instanceof Map || Array.isArray(value)) {
    for (const item of value.values()) shiftTime(item, ms)
    return
  }
  const fields = value as Record<string, unknown>
  for (const [key, item] of Object.entries(fields)) {
    if (shared.has(key) || key === '_sent' || key === '_effects') continue
    if (typeof item === 'number' && key.endsWith('Ms')) fields[key] = item - ms
    else shiftTime(item, ms)
  }
}

/** Short times in round proportions, so that few of them differ. */
export const config: Omit<CoreConfig, 'id' | 'directoryId'> = {
  isJoiner: false,
  clusterId: 'c',
  bootstrapVoters: [],
  contacts: [1, 2, 3],
  electionTimeoutMs: 1_000,
  fetchTimeoutMs: 2_000,
  fetchMaxWaitMs: 500,
  requestTimeoutMs: 1_000,
  retryBackoffMs: 100,
  electionBackoffMaxMs: 100,
  electionJitterMs: 100,
  snapshotFetchMaxBytes: 100,
  diskStallTimeoutMs: 2_000,
}
