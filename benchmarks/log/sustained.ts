import { randomBytes, randomInt } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createLogSet, openLogSet } from '@quorate/log'
import { Level } from 'level'

const payloadBytes = 16 * 1024
const callers = 64
// Larger than any window of LevelDB's compression.
const noise = randomBytes(16 * 1024 * 1024)

/** What a run measured. */
export interface Run {
  readonly megabytesPerSecond: number
  /** Bytes that the process wrote to the disk for each byte of payload: in all, and in each quarter of the run. */
  readonly writtenPerByte: number
  readonly quarters: readonly number[]
  readonly peakDiskBytes: number
}

/** Appends `bytes` to the logs of a new set in turn. With `retainedBytes`, the logs together retain that much. */
export async function setRun(
  path: string,
  bytes: number,
  logs: number,
  retainedBytes?: number,
): Promise<Run> {
  const retentionBytes = retainedBytes && Math.round(retainedBytes / logs)
  const retention =
    retentionBytes === undefined ? {} : { retentionBytes, segmentBytes: Math.ceil(retentionBytes / 8) }
  await createLogSet({ path })
  await using set = await openLogSet({ path, ...retention })
  const names = Array.from({ length: logs }, (_, index) => `log-${index}`)
  await Promise.all(names.map((name) => set.create(name)))
  const opened = await Promise.all(names.map((name) => set.open(name)))
  let turn = 0
  const append = (): Promise<unknown> => opened[(turn += 1) % logs]!.append([{ payload: randomPayload() }])
  return await measure(join(path, 'leveldb'), bytes, { callers, bytesOfCall: payloadBytes }, append)
}

/** LevelDB at its best with default options: the payloads of all callers in one synced batch, under ascending keys. */
export async function rawRun(path: string, bytes: number): Promise<Run> {
  await using database = new Level<Uint8Array, Uint8Array>(path, {
    keyEncoding: 'view',
    valueEncoding: 'view',
  })
  await database.open()
  let next = 0
  const put = () => {
    const key = Buffer.alloc(8)
    key.writeUInt32BE((next += 1), 4)
    return { type: 'put', key, value: randomPayload() } as const
  }
  const write = (): Promise<void> => database.batch(Array.from({ length: callers }, put), { sync: true })
  return await measure(path, bytes, { callers: 1, bytesOfCall: callers * payloadBytes }, write)
}

async function measure(
  directory: string,
  bytes: number,
  load: { readonly callers: number; readonly bytesOfCall: number },
  call: () => Promise<unknown>,
): Promise<Run> {
  const callsOfQuarter = Math.ceil(bytes / load.bytesOfCall / 4)
  const quarters: number[] = []
  let peakDiskBytes = 0
  const sampler = setInterval(() => (peakDiskBytes = Math.max(peakDiskBytes, sizeOf(directory))), 100)
  const start = performance.now()
  try {
    while (quarters.length < 4) {
      const before = bytesWritten()
      const budget = { calls: callsOfQuarter }
      const takeCall = (): boolean => (budget.calls -= 1) >= 0
      const caller = async (): Promise<void> => {
        while (takeCall()) await call()
      }
      await Promise.all(Array.from({ length: load.callers }, caller))
      quarters.push((bytesWritten() - before) / (callsOfQuarter * load.bytesOfCall))
    }
  } finally {
    clearInterval(sampler)
  }
  const megabytesPerSecond = (4 * callsOfQuarter * load.bytesOfCall) / 1000 / (performance.now() - start)
  return {
    megabytesPerSecond,
    writtenPerByte: quarters.reduce((sum, one) => sum + one) / 4,
    quarters,
    peakDiskBytes,
  }
}

function randomPayload(): Uint8Array {
  const start = randomInt(noise.length - payloadBytes)
  return noise.subarray(start, start + payloadBytes)
}

/** By this process, to any disk. */
export function bytesWritten(): number {
  return Number(/^write_bytes: (\d+)$/m.exec(readFileSync('/proc/self/io', 'latin1'))![1])
}

function sizeOf(directory: string): number {
  // LevelDB may delete a file between the listing and the stat.
  const sizes = readdirSync(directory).map(
    (file) => statSync(join(directory, file), { throwIfNoEntry: false })?.size ?? 0,
  )
  return sizes.reduce((sum, size) => sum + size, 0)
}
