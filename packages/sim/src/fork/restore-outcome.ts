import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Logger, silentLogger } from '@quorate/base'
import { type Bucket, type Definition, restoreStore, StoreError } from '@quorate/store'
import { engineOf, nodeOf } from '@quorate/store/internal'
import { check, type Rule } from '../checks/violation.ts'
import type { ReportedPoint, Side } from './side.ts'

/** The state of any store. */
export type State = ReturnType<typeof engineOf<Definition>>['empty']

/** How the model folds the log of a store. */
export interface Modelled {
  /** It reads every record, and keeps its tables in memory. */
  readonly definition: Definition
  /** What a restored store does to its state when it opens. @default nothing */
  readonly opened?: (state: State) => State
}

export const restoreRule = 'a store and its copy each restore their own log'

/** Watches the warnings of a restore. Every simulated log has all its spans, so they link each point to what follows it. */
export function gapWarnings(rule: Rule): { readonly logger: Logger; readonly checkNone: () => void } {
  let found: string | undefined
  // A store ignores what its logger throws.
  const warn = (fields: object, message?: string): void => {
    if ('code' in fields && fields.code === 'STORE_ARCHIVE_GAP') found = message
  }
  return {
    logger: { ...silentLogger, warn },
    checkNone: () => check(found === undefined, rule, () => found!),
  }
}

/** Restores `point` on the real disk. @returns the refusal, if any @throws Violation if the result is not the state of `side` */
export async function restoreOutcome(
  { definition, opened = (state) => state }: Modelled,
  bucket: Bucket,
  side: Side,
  { lineage, offset }: ReportedPoint,
): Promise<StoreError | undefined> {
  const path = await mkdtemp(join(tmpdir(), 'quorate-sim-'))
  try {
    const source = { bucket, lineage, until: offset, erasures: 'undo' } as const
    const { logger, checkNone } = gapWarnings(restoreRule)
    const to = { path, logger }
    await using restored = nodeOf(await restoreStore(definition, source, to), 'the simulator')
    checkNone()
    const engine = engineOf(definition)
    let model = engine.empty
    for (const records of side.changes())
      if (model.offset < offset) model = engine.fold(model, records, { now: 0 })
    const rowsOf = (state: State): Buffer => Buffer.concat([...engine.snapshot(state)].slice(1))
    check(
      model.offset === offset && rowsOf(opened(model)).equals(rowsOf(restored.replicated().state)),
      restoreRule,
      () =>
        `a restore of offset ${offset} in ${lineage} has other rows than ${side.name}, which has reported it`,
    )
    return undefined
  } catch (error) {
    if (error instanceof StoreError) return error
    throw error
  } finally {
    await rm(path, { recursive: true })
  }
}
