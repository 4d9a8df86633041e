import { type Check, fields, integer, list, optional, record, text } from '@quorate/base'
import { maxNodeId, type Voter } from '../../messages.ts'

/** The maximum number of voters. Beyond about seven, each further one only slows commits. */
export const maxVoters = 99

/** A valid cluster id, directory id or listener name. */
export const nameSchema = text(64)

const endpointsSchema = record(nameSchema, text(255), 8)

/** A voter in options and in the log. */
const voterSchema = fields({
  id: integer(0, maxNodeId),
  directoryId: optional(nameSchema),
  endpoints: optional(endpointsSchema),
})

/** A voter with a known directory, as voter changes require. */
export const namedVoterSchema = fields({
  id: integer(0, maxNodeId),
  directoryId: nameSchema,
  endpoints: optional(endpointsSchema),
})

/** At least one voter, each id once. */
export const votersSchema: Check<readonly Voter[]> = (given, path, flaws) => {
  const voters = list(voterSchema, { min: 1, max: maxVoters })(given, path, flaws)
  if (new Set(voters.map(({ id }) => id)).size < voters.length)
    flaws.push(`${path} must list each voter once`)
  return voters
}
