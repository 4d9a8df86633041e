import assert from 'node:assert/strict'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { encodeBatch } from '@quorate/kafka-protocol'
import { openPartitionStorage } from '../../../packages/broker/src/index.ts'
import type { Fixture } from './fixture.ts'

const witnessFile = 'journal+end'

async function append(path: string) {
  await using storage = await openPartitionStorage({ path })
  const log = await storage.open('t-0')
  const baseOffset = log.endOffset
  const payload = encodeBatch([{ value: Buffer.from(`record ${baseOffset}`), timestamp: 1 }], { baseOffset })
  await log.write({ batches: [{ baseOffset, count: 1, epoch: 0, timestampMs: 1, attributes: 0, payload }] })
}

async function stateOf(path: string) {
  await using storage = await openPartitionStorage({ path })
  const log = await storage.open('t-0').then((opened) => opened.read(0, 1_000), errorCode)
  return { isInDoubt: storage.doubt !== undefined, log }
}

/**
 * Partition storage in two states that only its witness shows. In `behind`, all other files have lost the last write. In
 * `doubted`, a start has already found that. An unreadable witness is ignored, so the reader also checks what that would give.
 */
export const witness: Fixture = {
  async write(path) {
    const [source, behind, doubted] = [join(path, 'source'), join(path, 'behind'), join(path, 'doubted')]
    await append(source)
    cpSync(source, behind, { recursive: true })
    await append(source)
    cpSync(join(source, witnessFile), join(behind, witnessFile))
    rmSync(source, { recursive: true })
    cpSync(behind, doubted, { recursive: true })
    await stateOf(doubted)
  },
  async read(path) {
    const contents: Record<string, unknown> = {}
    for (const name of ['behind', 'doubted']) {
      const [recorded, unwitnessed] = [join(path, name), join(path, `${name}-unwitnessed`)]
      cpSync(recorded, unwitnessed, { recursive: true })
      rmSync(join(unwitnessed, witnessFile))
      const states = await Promise.all([stateOf(recorded), stateOf(unwitnessed)])
      assert.deepEqual(
        states.map(({ isInDoubt }) => isInDoubt),
        [true, false],
      )
      contents[name] = states
    }
    {
      await using storage = await openPartitionStorage({ path: join(path, 'doubted') })
      await storage.delete('t-0')
      await storage.doubt?.clear()
    }
    await append(join(path, 'doubted'))
    return { ...contents, repaired: await stateOf(join(path, 'doubted')) }
  },
}
