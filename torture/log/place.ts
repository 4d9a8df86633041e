import { CallersDatabase } from './callers-database.ts'
import { createLogs, openLogs } from './logs.ts'
import type { Place } from './logs.ts'

/** Where this writer or reader process keeps its logs. */
export const place: Place =
  process.env['TORTURE_DATABASE'] === 'true'
    ? new CallersDatabase()
    : { createLogs, openLogs, close: () => Promise.resolve() }
