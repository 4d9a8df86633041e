import { withDefaults } from '@quorate/base/internal'
import { z } from 'zod'
import type { LogDatabase } from '../database.ts'
import type { LogLimits } from '../level-log.ts'
import {
  housekeepingShape,
  limitsShape,
  mergeNeedsPath,
  metricsShape,
  nameSchema,
  onePlace,
  parse,
  placeShape,
  recoveryShape,
  segmentShape,
  writerShape,
} from '../options.ts'
import type { DatabaseOptions, LogLimitOptions } from '../options.ts'

const createSchema = z.strictObject(placeShape).refine(onePlace, 'give either path or database')

const openSchema = z
  .strictObject({
    ...placeShape,
    ...limitsShape,
    ...writerShape,
    ...segmentShape,
    ...housekeepingShape,
    ...recoveryShape,
    ...metricsShape,
  })
  .check(mergeNeedsPath)
  .refine(onePlace, 'give either path or database')

const logShape = { maxBatchBytes: limitsShape.maxBatchBytes, ...segmentShape }
const logSchema = z.strictObject(logShape)

/** The location of a set of logs: exactly one of `path` and `database`. */
export interface CreateLogSetOptions {
  /** Directory of the set's own LevelDB. */
  readonly path?: string
  /** An open abstract-level database to keep the logs in. The caller closes it, after the set. */
  readonly database?: LogDatabase
}

/** How to open a set of logs. The log limits are the defaults of its logs. */
export interface OpenLogSetOptions extends CreateLogSetOptions, LogLimitOptions, DatabaseOptions {}

/** Validates what `createLogSet` was given. @throws TypeError */
export function parseCreateSetOptions(options: CreateLogSetOptions): z.output<typeof createSchema> {
  return parse(createSchema, options)
}

/** Validates what `openLogSet` was given and fills in the defaults. @throws TypeError */
export function parseOpenSetOptions(options: OpenLogSetOptions): z.output<typeof openSchema> {
  return parse(openSchema, options)
}

/** The limits of one log of a set: those of the set, overridden by `options`. @throws TypeError */
export function parseLogOptions(set: LogLimits, options: LogLimitOptions): LogLimits {
  // An undefined retention means no limit. Taking the set's instead would delete records that the caller keeps.
  const { retentionBytes, retentionMs, ...sizes } = set
  return parse(logSchema, { retentionBytes, retentionMs, ...withDefaults(sizes, options) })
}

/** Makes sure that a log can be called `name`. @throws TypeError */
export function parseName(name: string): void {
  parse(nameSchema, name)
}
