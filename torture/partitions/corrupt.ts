import assert from 'node:assert/strict'
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { nextOffset } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { readBatchHeader } from '@quorate/kafka-protocol'
import { setTimeout } from 'node:timers/promises'
import { defaultTuning, type Tuning } from '../../packages/broker/src/records/storage/files/tuning.ts'
import {
  salvageDirectory,
  type SalvagedLog,
} from '../../packages/broker/src/records/storage/salvage-storage.ts'
import { damage } from '../log/damage.ts'
import type { Random } from '../random.ts'
import {
  type Campaign,
  newSlots,
  oldStorage,
  openStorage,
  optionsFor,
  runSlots,
  smallTuning,
} from './scenario.ts'
import { describe, isSame, isSameBatch, observe, type Observed } from './verify.ts'
import type { Contents, Slot } from './workload.ts'

const roundsOfOneStorage = 20

/**
 * One file of a closed or a killed storage is damaged. Every log must be whole or report the damage, and a file of one log must
 * not affect another. A salvage must then keep what is readable, and name what it has lost.
 */
export const corrupt: Campaign = async ({ rounds, random, directory }, outcomes) => {
  const old = await oldStorage(directory, random)
  const [template, path] = [join(directory, 'template'), join(directory, 'storage')]
  let [slots, tuning]: [Slot[], Tuning] = [[], smallTuning(random)]
  for (let round = 0; round < rounds; round++) {
    const isMigrated = Math.floor(round / roundsOfOneStorage) % 5 === 0
    rmSync(path, { recursive: true, force: true })
    if (round % roundsOfOneStorage === 0) {
      slots = isMigrated ? old.copyTo(path) : newSlots(random)
      tuning = smallTuning(random)
      await makeTemplate(path, template, slots, tuning, random)
    }
    cpSync(template, path, { recursive: true })
    const done = damage(filesWithData(path, random), random)
    // A complete checkpoint records that a damaged segment has lost its pending compaction, which the check of the salvage relies on.
    const options = optionsFor(path, { ...tuning, closeMs: defaultTuning.closeMs })
    const where = `after ${done.how} at byte ${done.position} of ${done.path}`
    const isJournal = basename(done.path).startsWith('journal')
    const expected = new Map(
      slots.flatMap(({ names, logs }) => names.map((name, index) => [name, logs[index]] as const)),
    )
    const read = async (): Promise<Map<string, Observed>> => {
      await using opened = await openStorage(options)
      const all = await Promise.all(slots.map((slot) => observe(opened.storage, slot)))
      return new Map(
        slots.flatMap(({ names }, at) => names.map((name, index) => [name, all[at]![index]] as const)),
      )
    }
    const found = await read()
    const bad = [...found].filter(([name, log]) => !isSame(log, expected.get(name)))
    // After a gap in the journal every log reports damage, the broker's owner log included. One that began in the gap is absent.
    const isAllDamaged = isJournal && [...found.values()].every((log) => log === undefined || 'served' in log)
    for (const [name, log] of isAllDamaged ? [] : bad) {
      assert(
        log !== undefined && 'served' in log,
        `${name} has ${describe(log)} instead of ${describe(expected.get(name))} ${where}`,
      )
      assert(
        log.served.every((batch, index) => isSameBatch(batch, expected.get(name)!.batches[index])),
        `${name} served a wrong batch ${where}`,
      )
      assert(isJournal || name === basename(dirname(done.path)), `${name} is damaged ${where}`)
    }
    const kind = basename(done.path)
      .replace(/^[\d.]+/, '*.')
      .replace(/-\d$/, '')
    outcomes.add(
      `${kind}: ${bad.length === 0 ? 'whole' : isAllDamaged ? 'reported for every log' : 'reported'}`,
    )
    if (isMigrated) outcomes.add('in a migrated storage')
    if (bad.length === 0) continue
    const reports = await salvageDirectory(options, undefined, false)
    const salvaged = await read()
    for (const report of reports)
      checkSalvage(report, salvaged.get(report.name), expected.get(report.name), where)
  }
}

/** Writes a storage, and copies it either closed, or as a kill would leave it after a quiet moment. */
async function makeTemplate(
  path: string,
  template: string,
  slots: Slot[],
  tuning: Tuning,
  random: Random,
): Promise<void> {
  rmSync(template, { recursive: true, force: true })
  const isKilled = random.chance(50)
  {
    const clock = manualClock()
    await using opened = await openStorage({
      ...optionsFor(path, { ...tuning, journalWipeMs: Infinity }),
      clock,
    })
    await runSlots(opened.storage, slots, random.between(10, 80), random)
    if (isKilled) await untilQuiet(path, () => clock.advance(tuning.tickMs))
    if (isKilled) cpSync(path, template, { recursive: true })
  }
  if (!isKilled) cpSync(path, template, { recursive: true })
  rmSync(path, { recursive: true })
}

/** The ticks end the journal with an empty group. The files can be copied once the work that they start has ended. */
async function untilQuiet(path: string, tick: () => Promise<void>): Promise<void> {
  for (let ticks = 0; ticks < 4; ticks++) await tick().then(() => setTimeout(20))
  for (let before = ''; before !== (before = digestOf(path));) await setTimeout(150)
}

function filesOf(path: string): string[] {
  const entries = readdirSync(path, { recursive: true, withFileTypes: true })
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name))
}

function digestOf(path: string): string {
  return (
    filesOf(path)
      .filter((file) => /catalog|journal/.test(basename(file)))
      .map((file) => readFileSync(file, 'latin1'))
      .join() + filesOf(path).join()
  )
}

/** The files of one kind, so that the many segment files do not crowd out the others. */
function filesWithData(path: string, random: Random): string[] {
  const kind = random.pick([/\.log$/, /\.log$/, /\.side$/, /^journal/, /^catalog/])
  const files = filesOf(path).filter(
    (file) => kind.test(basename(file)) && readFileSync(file).some((byte) => byte !== 0),
  )
  return files.length > 0 ? files : filesWithData(path, random)
}

function checkSalvage(
  report: SalvagedLog,
  log: Observed,
  expected: Contents | undefined,
  where: string,
): void {
  const { name, lost, mayHaveLostMore } = report
  assert(log !== undefined && !('served' in log), `${name} is still damaged after a salvage ${where}`)
  if (mayHaveLostMore) return
  assert.deepEqual([log.startOffset, log.endOffset], [expected!.startOffset, expected!.endOffset])
  for (const batch of expected!.batches) {
    const last = nextOffset(batch) - 1
    const isKept = log.batches.some((other) => isSameBatch(batch, other))
    assert(
      isKept || lost.some(({ from, to }) => from <= last && last < to),
      `${name} lost offset ${last} silently ${where}`,
    )
  }
  for (const batch of log.batches) {
    const isKnown =
      readBatchHeader(batch.payload).recordCount === 0 ||
      expected!.batches.some((other) => isSameBatch(batch, other))
    assert(isKnown, `${name} has a wrong batch at offset ${batch.baseOffset} after a salvage ${where}`)
  }
}
