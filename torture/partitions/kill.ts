import assert from 'node:assert/strict'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Process } from '@quorate/testkit'
import { type Campaign, newSlots, oldStorage, openStorage, optionsFor, smallTuning } from './scenario.ts'
import { verifySlots } from './verify.ts'
import type { Slot } from './workload.ts'
import type { Operations } from './writer.ts'

/** A process is killed while it opens, migrates or changes a storage on the real disk. */
export const kill: Campaign = async ({ rounds, random, directory }, outcomes) => {
  const old = await oldStorage(directory, random)
  const [path, progress] = [join(directory, 'storage'), join(directory, 'progress')]
  let slots: Slot[] = []
  for (let round = 0; round < rounds; round++) {
    const isMigration = round % 5 === 0
    if (isMigration || round % 10 === 1) {
      rmSync(path, { recursive: true, force: true })
      slots = isMigration ? old.copyTo(path) : newSlots(random)
    }
    const tuning = smallTuning(random)
    writeFileSync(
      progress,
      Uint32Array.from(slots, ({ steps }) => steps),
    )
    await using writer = new Process<Operations>(
      join(import.meta.dirname, 'writer.ts'),
      join(directory, 'writer'),
      { serialization: 'advanced', callTimeoutMs: 300_000 },
    )
    await writer.start()
    const respondsEarly = isMigration || random.chance(15)
    await writer.call('write', {
      path,
      tuning,
      progress,
      respondsEarly,
      slots: slots.map(({ seed, steps }) => ({ seed, steps })),
    })
    await setTimeout(random.between(0, 250))
    await writer.kill()
    const { signal, said } = writer.exit!
    assert.equal(signal, 'SIGKILL', `the writer failed: ${said}`)
    const acknowledged = new Uint32Array(Uint8Array.from(readFileSync(progress)).buffer)
    for (const [index, slot] of slots.entries()) {
      outcomes.add('acknowledged changes', acknowledged[index]! - slot.steps)
      while (slot.steps < acknowledged[index]!) slot.advance()
    }
    await using opened = await openStorage(optionsFor(path, tuning))
    await verifySlots(opened.storage, slots, true)
    outcomes.add(isMigration ? 'whole after a start that migrated' : 'whole')
  }
}
