import { copyFileSync, cpSync, existsSync, linkSync, mkdirSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { Tally } from './campaign.ts'
import type { Campaign } from './campaign.ts'
import { damage, kindOf } from './damage.ts'
import type { Damage } from './damage.ts'
import { judgeDamageOfAll } from './judge-damage.ts'
import { makeOrigin } from './origin.ts'
import type { Origin } from './origin.ts'
import { Reader } from './processes.ts'
import { seededRandom } from '../random.ts'
import type { Random } from '../random.ts'
import { makeTemplate, shapes } from './template.ts'
import type { Template } from './template.ts'
import { diskOf } from './torn-disk.ts'

const roundsOfOneTemplate = 250

/** One file of logs at rest is damaged, of every kind that there is in turn; a row for each kind. */
export const corrupt: Campaign = async (options) => {
  const { rounds, seed, logs = 1, directory, report } = options
  const random = seededRandom(seed)
  const origin = await makeOrigin(options, random)
  const tallies = new Map<string, Tally>()
  const folder = join(directory, 'corrupt')
  const to = join(folder, 'damaged')
  mkdirSync(folder)
  await using reader = new Reader(directory, origin)
  let template: Template | undefined
  for (let round = 0; round < rounds; round += 1) {
    if (template === undefined || round % roundsOfOneTemplate === 0)
      template = await nextTemplate(folder, logs, Math.floor(round / roundsOfOneTemplate), random, origin)
    const kind = pickKind(template, round)
    const tally = tallies.getOrInsertComputed(kind, () => new Tally(report))
    const damageSeed = random.seed()
    const done = damageCopy(template, kind, to, damageSeed)
    for (const states of template.states) tally.acknowledged(states.length - 1)

    const expected = template.states.map((states) => states.at(-1)!)
    const path = join(to, 'log')
    const mayBeTorn = missingThatMayBeTorn(template, done)
    let verdict = judgeDamageOfAll(await reader.read(path, expected), template.states, mayBeTorn)
    // allowDamaged verifies every table, which takes most of a round if there are idle logs behind much other data.
    const insists = kind === '#.ldb' || (origin?.ballast ?? 0) === 0 || random.chance(25)
    if ('outcome' in verdict && verdict.outcome === 'reported' && insists) {
      // allowDamaged must show only what can be trusted.
      // Each log is opened alone and audits every table, so of a large set only the idle log 0 and one other are.
      const only = logs <= 5 ? [...expected.keys()] : [0, random.between(1, logs - 1)]
      const insisting = await reader.read(path, expected, { allowDamaged: true, only })
      const { states } = template
      const second = judgeDamageOfAll(
        insisting,
        only.map((log) => states[log]!),
        0,
      )
      if ('violation' in second) verdict = second
    }
    if ('outcome' in verdict) tally.good(verdict.outcome)
    else {
      const kept = join(directory, `corrupt-violation-${round}`)
      damageCopy(template, kind, kept, damageSeed)
      const what = `${done.how} of ${relative(to, done.path)} at ${done.position}`
      const left = `${template.closed ? 'closed' : 'killed'}, left in ${kept}`
      tally.bad(verdict.violation, verdict.what, `--corrupt, seed ${seed}, round ${round}: ${what}, ${left}`)
    }
  }
  rmSync(folder, { recursive: true })
  return [...tallies.keys()].toSorted().map((kind) => tallies.get(kind)!.row('corrupt', kind))
}

/** Each shape of a log, once closed and once left by a killed process. */
async function nextTemplate(
  folder: string,
  logs: number,
  index: number,
  random: Random,
  origin: Origin | undefined,
): Promise<Template> {
  rmSync(join(folder, `template-${index - 1}`), { recursive: true, force: true })
  const closed = index % 2 === 0
  // Without sessions, the logs are damaged while they are still in format 1.
  const shape = closed && origin?.isFormat1 === true ? [] : shapes[Math.floor(index / 2) % shapes.length]!
  const sessions = shape.map((steps) => Math.ceil(steps / Math.max(1, logs / 5)))
  return makeTemplate(join(folder, `template-${index}`), logs, sessions, closed, random, origin)
}

/** Kinds of files take turns, so that the smallest is damaged as often as the largest. */
function pickKind({ folder }: Template, round: number): string {
  const kinds = [...new Set(filesOf(folder).map(kindOf))].toSorted()
  return kinds[round % kinds.length]!
}

function damageCopy({ folder }: Template, kind: string, to: string, seed: number): Damage {
  if (existsSync(to)) rmSync(to, { recursive: true })
  const random = seededRandom(seed)
  const victim = random.pick(filesOf(folder).filter((file) => kindOf(file) === kind))
  const target = (file: string): string => join(to, relative(folder, file))
  // Tables never change and may be large, so they are linked.
  cpSync(folder, to, { recursive: true, filter: (file) => !file.endsWith('.ldb') })
  for (const file of filesOf(folder))
    if (file.endsWith('.ldb')) (file === victim ? copyFileSync : linkSync)(file, target(file))
  return damage([target(victim)], random)
}

function filesOf(folder: string): string[] {
  return [...diskOf(folder).files.keys()].toSorted()
}

/**
 * How many of the last requests may be missing after `done` without anybody being able to tell.
 *
 * A write-ahead log that was not closed and ends too early, or in zeros, looks as if the machine had stopped there: all
 * that is behind the last mark may be missing. One whose last write is bad looks as if that had been under way.
 */
function missingThatMayBeTorn(template: Template, { path, how, toEnd }: Damage): number {
  if (template.closed || kindOf(path) !== '#.log') return 0
  return how === 'cut' || (how === 'zero' && toEnd) ? Infinity : 1
}
