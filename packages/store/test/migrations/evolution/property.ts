/**
 * The property of evolution. A change either opens and returns only values of the new output type, or is refused with nothing
 * written, after which the previous definition opens all data. A change of a declared type that keeps the layout, and whose stored
 * values fit, is not refused. The dry run agrees with the start.
 */
import { type Failure, lieOf, type Outcome, outcomesOf, type Plan, type Release } from './trial.ts'
import { hasLeaf, hasUndeclared, typesIn } from './types.ts'

/** What one change has led to. */
export interface Verdict {
  readonly kind: string
  readonly isFault: boolean
  readonly refusal?: string | undefined
}

/** @param writer - the release that runs the first deployment. @default `release` */
export async function verdictsOn(plan: Plan, release: Release, writer = release): Promise<Verdict[]> {
  const outcomes = await outcomesOf(plan, release, writer)
  if (outcomes === undefined) return [{ kind: 'an invalid definition', isFault: false }]
  return outcomes.map((outcome, step) => verdictOn(plan, step, outcome))
}

function verdictOn(plan: Plan, step: number, outcome: Outcome | Failure): Verdict {
  const refusal = 'failure' in outcome ? undefined : outcome.refusal
  const fault = (what: string): Verdict => ({ kind: `${plan.part}: ${what}`, isFault: true, refusal })
  const fine = (kind: string): Verdict => ({ kind, isFault: false })
  if ('failure' in outcome) return fault(outcome.failure)
  const { isDryRunOk, keepsLayout, warnings } = outcome
  const lie = lieOf(plan, step, outcome)
  if (refusal === undefined) {
    if (lie !== undefined) return fault(`returns ${lie.how}`)
    if (warnings.length > 0) return fault('warns')
    return isDryRunOk === false ? fault('a false finding of the dry run') : fine('opens, and is right')
  }
  if (isDryRunOk === true) return fault('the dry run misses a refusal')
  if (!keepsLayout) return fine('refused: another layout')
  if (lie !== undefined) return fine('refused: a stored value lacks its type')
  const { root, index } = plan.deployments[step + 1]!
  if (/declare its output/.test(refusal) && hasUndeclared(root)) return fine('refused: an undeclared output')
  // zod also rejects a key that the enum of a record lacks.
  const hasRules =
    hasLeaf(root, /^(short|email|refined|int|positive|length)$/) ||
    typesIn(root).some((type) => type.kind !== 'map' && 'key' in type && type.key.kind === 'enum')
  if ((/the schema rejects/.test(refusal) && hasRules) || (/unique/.test(refusal) && index === 'unique'))
    return fine('refused: a stored row breaks a rule')
  // A key of type `unknown` is required, although any value fits it.
  if (/expected nonoptional/.test(refusal) && hasLeaf(root, /^unknown$/))
    return fine('refused: a stored value lacks its type')
  // The value has its type, but readers would miss what it holds under the earlier name.
  if (/has replaced it|its former name/.test(refusal)) return fine('refused: a stored field is replaced')
  return fault('a false refusal')
}
