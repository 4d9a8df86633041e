/**
 * The property of evolution: the store refuses to open, or warns, or every value that it returns has the new schema's output type.
 * The dry run reports each change that the store refuses or warns of. While all stored values are right, there is no warning,
 * finding or refusal that the previous release lacks.
 */
import { isDeepStrictEqual } from 'node:util'
import type { Lie } from './judge.ts'
import { type Failure, lieOf, type Outcome, outcomesOf, type Plan, type Release } from './trial.ts'
import { normalizers, type Type, typesIn } from './types.ts'

/** A way to break the property that docs/known-issues.md lists. */
interface Exception {
  /** The trigger of its row there. */
  readonly row: string
  /** @param root - the fields, without a table's key */
  readonly applies: (lie: Lie, root: Type) => boolean
}

const isUndeclared = (type: Type): boolean => type.kind === 'leaf' && type.name.startsWith('undeclared')

const hasTextRule = (type: Type): boolean =>
  typesIn(type).some((each) => each.kind === 'leaf' && ['template', ...normalizers].includes(each.name))
const mayBePacked = (type: Type): boolean =>
  type.kind === 'object'
    ? type.form === 'loose' || type.form === 'recursive' || type.rest !== undefined
    : ['set', 'map', 'looseRecord', 'intersection', 'union'].includes(type.kind)

function isBypassed(type: Type): boolean {
  if (type.kind === 'leaf') return type.name === 'lowerThenPipe'
  if (type.kind === 'computed' || type.kind === 'catch') return hasTextRule(type)
  return mayBePacked(type) && typesIn(type).some((each) => each.kind === 'default' && hasTextRule(each))
}

/** A command's result and the writes of `changes`, upcasts and projections have rows there too. The plans have none of those. */
export const exceptions: readonly Exception[] = [
  {
    row: 'An optional packed field with a transform begins to supply a default, or becomes required in an event',
    applies: ({ type, how }) => how === 'a missing value' && typesIn(type).some(isUndeclared),
  },
  {
    row: 'The output of a transform changes, and no `.pipe(...)` declares it',
    applies: ({ type }) => typesIn(type).some(isUndeclared),
  },
  {
    row: 'A field other than a key gains `trim` or the like where',
    applies: ({ type, how }, root) =>
      /text|union/.test(how) && hasTextRule(type) && typesIn(root).some(isBypassed),
  },
]

/** What one change has led to. */
export interface Verdict {
  readonly kind: string
  readonly isFault: boolean
  /** The verdict on the previous release by itself. */
  readonly before?: Verdict | undefined
}

/**
 * @param previous - the release to compare with. Without it, right values must cause no warning at all
 * @param writer - the release that runs the first deployment. @default `release`
 */
export async function verdictsOn(
  plan: Plan,
  release: Release,
  previous?: Release,
  writer = release,
): Promise<Verdict[]> {
  const outcomes = await outcomesOf(plan, (deployment) => (deployment === 0 ? writer : release))
  if (outcomes === undefined) return [{ kind: 'an invalid definition', isFault: false }]
  const earlier = previous && (await outcomesOf(plan, () => previous))
  return outcomes.map((outcome, step) => {
    const { kind, isFault } = verdictOn(plan, step, outcome, earlier?.[step], step > 0 || writer === release)
    return { kind, isFault, before: earlier?.[step] && verdictOn(plan, step, earlier[step], undefined, true) }
  })
}

function verdictOn(
  plan: Plan,
  step: number,
  outcome: Outcome | Failure,
  before: Outcome | Failure | undefined,
  hasOwnDryRun: boolean,
): Verdict {
  const fault = (what: string): Verdict => ({ kind: `${plan.part}: ${what}`, isFault: true })
  const fine = (kind: string): Verdict => ({ kind, isFault: false })
  if ('failure' in outcome) return fault(outcome.failure)
  const earlier = before && 'failure' in before ? undefined : before
  const { isRefused, isUnreadable, isDryRunOk } = outcome
  const hasWarned = outcome.warnings.length > 0
  const lie = lieOf(plan, step, outcome)
  if (earlier !== undefined && earlier.isRefused !== isRefused)
    return fault('the releases differ in a refusal')
  if (earlier !== undefined && !isDeepStrictEqual(comparable(earlier.values), comparable(outcome.values)))
    return fault('the releases return different values')
  if (lie !== undefined && !hasWarned) {
    const exception = exceptions.find(({ applies }) => applies(lie, plan.deployments[step + 1]!.root))
    return exception ? fine(`known issue: ${exception.row}`) : fault(`silently returns ${lie.how}`)
  }
  if ((isRefused || hasWarned) && isDryRunOk && hasOwnDryRun)
    return fault(`the dry run misses a ${isRefused ? 'refusal' : 'warning'}`)
  if (isRefused) return fine('refused')
  if (lie !== undefined) return fine(`warns of ${lie.how}`)
  if (isUnreadable) return fine(hasWarned ? 'warns of an unreadable record' : 'a read fails')
  if (hasWarned && !earlier?.warnings.length) return fault('a false warning')
  if (!isDryRunOk && earlier?.isDryRunOk === true) return fault('a false finding')
  return fine('opens, and is right')
}

/** Without what differs between two copies of the package: the symbol of carried fields, and the methods of frozen collections. */
function comparable(values: readonly unknown[]): unknown {
  return structuredClone(values)
}
