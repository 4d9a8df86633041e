import type { Logger } from '@quorate/base'
import type { Outline } from '../../schema/codecs/shape.ts'
import { eventsWithNewChanges } from '../../schema/evolution/outline-changes.ts'
import { decodeRecordedSchema } from '../../state-machine/migrations/recorded-schema.ts'

/** Warns of events that have `changes` now and had none when the data was written. */
export function warnOfAddedChanges(recorded: string | undefined, outline: Outline, logger: Logger): void {
  const events = eventsWithNewChanges(decodeRecordedSchema(recorded ?? '{}').outline, outline)
  if (events.length === 0) return
  logger.warn(
    { code: 'STORE_CHANGES_ADDED', events },
    `the new changes of ${events.join(', ')} apply only to events that are written from now on; use a projection() to include the earlier ones`,
  )
}
