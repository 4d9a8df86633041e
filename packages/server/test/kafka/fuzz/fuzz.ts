import { seededRandom } from '@quorate/base/testing'
import { stampTimestamp } from '@quorate/kafka-protocol'
import { decodeRequest, decodeRequestHeader } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import { type WireClient, wireClient } from '../support/wire-client.ts'
import { sampleFrames } from './samples.ts'
import { startTarget, verifyResponse } from './target.ts'

export interface FuzzResult {
  answered: number
  closed: number
  /** Valid requests that were still waiting, such as a fetch with a long timeout, when the client gave up. */
  waiting: number
  readonly problems: string[]
}

const connections = 16
const patienceMs = 200
const extremes = [
  '00',
  'ff',
  '7f',
  '80',
  'ffff',
  '7fff',
  'ffffffff',
  '7fffffff',
  '80000000',
  'ffffffffffffffff',
  '7fffffffffffffff',
].map((hex) => Buffer.from(hex, 'hex'))

/**
 * Starts a broker and sends it mutated requests. It reports errors in the broker's log, responses that do not decode, and a broker that
 * no longer stores records. The seed fixes the mutations, but not the timing.
 */
export async function fuzz({ seed, requests }: { seed: number; requests: number }): Promise<FuzzResult> {
  const result: FuzzResult = { answered: 0, closed: 0, waiting: 0, problems: [] }
  await using target = await startTarget()
  const { address } = target
  const samples = sampleFrames(target.topicId, target.producerId)
  const random = seededRandom(seed)
  const below = (limit: number) => Math.floor(random() * limit)
  let left = requests
  const work = async () => {
    while (left > 0) {
      using client = await wireClient(address)
      let isOpen = true
      while (isOpen && left-- > 0)
        isOpen = await exchange(client, mutate(samples[below(samples.length)]!, below), result)
    }
  }
  await Promise.all(Array.from({ length: connections }, work))
  result.problems.push(...(await target.check()).problems)
  return result
}

/** @returns whether the connection can be used again */
async function exchange(client: WireClient, frame: Buffer, result: FuzzResult): Promise<boolean> {
  client.write(frame)
  const { promise: timeout, resolve } = Promise.withResolvers<'waiting'>()
  const timer = setTimeout(resolve, patienceMs, 'waiting')
  const response = await Promise.race([client.read(), timeout])
  clearTimeout(timer)
  if (response === undefined || response === 'waiting') {
    result[response ?? 'closed']++
    return false
  }
  result.answered++
  try {
    verifyResponse(frame, response)
  } catch (error) {
    result.problems.push(`invalid response to ${frame.toString('hex')}: ${String(error)}`)
  }
  return true
}

function mutate(sample: Buffer, below: (limit: number) => number): Buffer {
  let frame = Buffer.from(sample)
  for (let count = 1 + below(2); count > 0; count--) {
    // Most mutations spare the header, where nearly all of them would end the request at once.
    const start = below(10) === 0 ? 0 : 14
    const at = Math.min(frame.length, start + below(frame.length - start))
    const kind = below(10)
    if (kind < 4) frame[at]! ^= 1 << below(8)
    else if (kind < 6) frame[at] = below(256)
    else if (kind < 8) extremes[below(extremes.length)]!.copy(frame, at)
    else if (kind < 9) frame = Buffer.concat([frame.subarray(0, at), frame.subarray(at + 1 + below(4))])
    else frame = Buffer.concat([frame.subarray(0, at + below(8)), frame.subarray(at)])
  }
  if (frame.equals(sample)) return mutate(sample, below)
  if (below(4) > 0) repairChecksums(frame)
  return frame
}

/** Lets a mutated batch past the checksum, so that its records are parsed. */
function repairChecksums(frame: Buffer): void {
  try {
    const header = decodeRequestHeader(frame)
    if (header.apiKey !== api.Produce.key) return
    for (const { partitionData } of decodeRequest(api.Produce, header).topicData)
      for (const { records } of partitionData) stampTimestamp(records!, Date.now(), false)
  } catch {
    // The mutation broke the request itself, which is sent as it is.
  }
}
