import { encodeBatch } from '@quorate/kafka-protocol'
import { decodeRequest, decodeRequestHeader, encodeRequest } from '@quorate/kafka-protocol/codec'
import { wireClient } from '../support/wire-client.ts'
import { sampleFrames } from './samples.ts'
import { startTarget, tables, verifyResponse } from './target.ts'

/** The broker's limits, less a margin for the rest of a sample. */
const limits = {
  elements: 99_900,
  textBytes: 7.9 * 2 ** 20,
  stringBytes: 32_767,
  produceBytes: 99 * 2 ** 20,
  frameBytes: 15 * 2 ** 20,
}
/** No response may be larger than this plus twice its request. */
const responseBytes = 24 * 2 ** 20
const connections = 4
const patienceMs = 120_000

type Path = readonly (number | string)[]

/** A way to fill one limit of a request. */
interface Filling {
  readonly name: string
  readonly apply: (request: unknown) => unknown
}

export interface FillResult {
  requests: number
  answered: number
  largestResponseBytes: number
  peakBytes: number
  readonly problems: string[]
}

/**
 * Fills every array, string and byte field of the oldest and newest version of each API up to the broker's limits, and sends each
 * such request on several connections at once. Every API gets a new broker.
 *
 * @param select - chooses requests by names such as `Produce v11 topicData: repeated`
 */
export async function fill(
  select: RegExp,
  report: (line: string) => void = () => undefined,
): Promise<FillResult> {
  const result: FillResult = { requests: 0, answered: 0, largestResponseBytes: 0, peakBytes: 0, problems: [] }
  for (const table of tables.values()) {
    let target: Awaited<ReturnType<typeof startTarget>> | undefined
    for (const version of new Set(table.versions)) {
      const sampleOf = (topicId: string, producerId?: number) => {
        const header = sampleFrames(topicId, producerId)
          .map(decodeRequestHeader)
          .find((each) => each.apiKey === table.key && each.version === version)!
        return { header, request: decodeRequest(table, header) }
      }
      const sample = sampleOf('A'.repeat(22)).request
      for (const { name: filling, apply } of fillingsOf(sample, [])) {
        const name = `${table.name} v${version} ${filling}`
        if (!select.test(name)) continue
        target ??= await startTarget()
        const { header, request } = sampleOf(target.topicId, target.producerId)
        const frame = encodeRequest(table, header, apply(request) as never)
        // This version lacks the field.
        if (frame.length < 1_000) continue
        const { address } = target
        const startMs = performance.now()
        const failures = await Promise.all(
          Array.from({ length: connections }, () => exchange(address, frame, result)),
        )
        const { problems, peakBytes, pauseMs } = await target.check()
        const found = [...new Set([...failures.flat(), ...problems])].map((problem) => `${name}: ${problem}`)
        result.problems.push(...found)
        result.peakBytes = Math.max(result.peakBytes, peakBytes)
        report(
          found[0] ??
            `${name}: ${Math.round(performance.now() - startMs)} ms, pause ${pauseMs} ms, peak ${Math.round(peakBytes / 2 ** 20)} MiB`,
        )
        if (peakBytes > 0) continue
        await target[Symbol.asyncDispose]()
        target = undefined
      }
    }
    await target?.[Symbol.asyncDispose]()
  }
  return result
}

/** @returns the problems. Closing the connection is a valid way to refuse a request */
async function exchange(address: string, frame: Buffer, result: FillResult): Promise<string[]> {
  using client = await wireClient(address)
  client.write(frame)
  result.requests++
  const { promise: timeout, resolve } = Promise.withResolvers<'timeout'>()
  const timer = setTimeout(resolve, patienceMs, 'timeout')
  const response = await Promise.race([client.read(), timeout])
  clearTimeout(timer)
  if (response === undefined) return []
  if (response === 'timeout') return [`no response within ${patienceMs} ms`]
  result.answered++
  result.largestResponseBytes = Math.max(result.largestResponseBytes, response.length)
  if (response.length > responseBytes + 2 * frame.length)
    return [`${frame.length} bytes got a response of ${response.length}`]
  try {
    verifyResponse(frame, response)
    return []
  } catch (error) {
    return [`invalid response: ${String(error)}`]
  }
}

function* fillingsOf(value: unknown, path: Path): Generator<Filling> {
  const filling = (
    how: string,
    make: (old: never) => unknown,
    prepare = (request: unknown) => request,
  ): Filling => ({
    name: `${path.filter((step) => step !== 0).join('.')}: ${how}`,
    apply: (request) => replaced(prepare(request), path, make),
  })
  if (value instanceof Uint8Array) {
    yield filling('the largest frame', () =>
      Buffer.alloc(path.at(-1) === 'records' ? limits.produceBytes : limits.frameBytes),
    )
    if (path.at(-1) === 'records')
      for (const [how, make] of Object.entries(largeBatches)) yield filling(how, make)
  } else if (Array.isArray(value)) {
    if (value.length === 0) return
    yield filling('repeated', (old: unknown[]) => copies(old[0], (same) => same))
    yield filling('distinct', (old: unknown[]) => copies(old[0], varied))
    if (sizeOf(value[0]).textBytes > 0)
      yield filling('long names', (old: unknown[]) => copies(lengthened(old[0]), varied))
    if (path.at(-1) === 'partitionData')
      yield filling('repeated invalid records', () => {
        const future = Array.from({ length: 1_000 }, () => ({ value: null, timestamp: 2 ** 52 }))
        const partition = { index: 0, records: encodeBatch(future, { compression: 'zstd' }) }
        return Array.from({ length: 20_000 }, () => partition)
      })
    if (path.length > 1) {
      const lengthenParent = (request: unknown) =>
        replaced(request, path.slice(0, -1), (parent) => lengthened(parent))
      yield filling('distinct under a long name', (old: unknown[]) => copies(old[0], varied), lengthenParent)
    }
    yield* fillingsOf(value[0], [...path, 0])
  } else if (typeof value === 'object' && value !== null)
    for (const [name, member] of Object.entries(value)) yield* fillingsOf(member, [...path, name])
}

/** Valid batches that decompress to nearly the limit. */
const largeBatches = {
  'one huge record': () => encodeBatch([{ value: Buffer.alloc(63 * 2 ** 20) }], { compression: 'zstd' }),
  'a huge number of records': () =>
    encodeBatch(
      Array.from({ length: 500_000 }, () => ({ value: null })),
      { compression: 'zstd' },
    ),
}

function replaced(value: unknown, [step, ...rest]: Path, make: (old: never) => unknown): unknown {
  if (step === undefined) return make(value as never)
  const member = replaced((value as Record<string, unknown>)[step], rest, make)
  return Array.isArray(value) ? value.with(step as number, member) : { ...(value as object), [step]: member }
}

/** As many copies as the limits allow. */
function copies(element: unknown, change: (element: unknown, index: number) => unknown): unknown[] {
  const { elements, textBytes } = sizeOf(change(element, limits.elements))
  const length = Math.floor(Math.min(limits.elements / (1 + elements), limits.textBytes / textBytes))
  return Array.from({ length }, (_, index) => change(element, index))
}

function sizeOf(value: unknown): { elements: number; textBytes: number } {
  const size = {
    elements: Array.isArray(value) ? value.length : 0,
    textBytes: typeof value === 'string' ? value.length : 0,
  }
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return size
  for (const member of Object.values(value).map(sizeOf)) {
    size.elements += member.elements
    size.textBytes += member.textBytes
  }
  return size
}

const isName = (name: string, value: unknown): value is string =>
  typeof value === 'string' && value !== '' && !/(?:topic|directory)Id$/i.test(name)

/** Changes the names and partition numbers of an element, but not those of its children. */
function varied(element: unknown, index: number, name = 'partition'): unknown {
  if (isName(name, element)) return element.slice(0, limits.stringBytes - 8) + String(index)
  if (typeof element === 'number') return /^(?:index|partition|partitionIndex)$/.test(name) ? index : element
  if (
    typeof element !== 'object' ||
    element === null ||
    Array.isArray(element) ||
    element instanceof Uint8Array
  )
    return element
  return Object.fromEntries(Object.entries(element).map(([key, member]) => [key, varied(member, index, key)]))
}

function lengthened(element: unknown, name = ''): unknown {
  if (isName(name, element)) return element.padEnd(limits.stringBytes, 'x')
  if (
    typeof element !== 'object' ||
    element === null ||
    Array.isArray(element) ||
    element instanceof Uint8Array
  )
    return element
  return Object.fromEntries(Object.entries(element).map(([key, member]) => [key, lengthened(member, key)]))
}
