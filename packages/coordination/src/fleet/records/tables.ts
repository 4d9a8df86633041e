import { memory, table, type Tx, value } from '@quorate/store'
import { z } from 'zod'

/** The states of a member, as those of a broker in KIP-500. Only an online member is given units. */
export type MemberState = 'fenced' | 'online' | 'stopping' | 'gone'

/** The members, by id. A row with the state `gone` is deleted when its units have been freed. */
export function membersTable<Info extends z.ZodType>(info: Info) {
  return table(
    1,
    {
      id: z.string(),
      state: z.enum(['fenced', 'online', 'stopping', 'gone']),
      /** The offset at which it joined. A member that joins again has a higher one. */
      session: z.int(),
      /** Who opened the session; absent if the leader's own process did. */
      principal: z.string().optional(),
      /** The SHA-256 of a secret of the process, which tells it from another process with its id. */
      instance: z.string(),
      timeoutMs: z.int(),
      /** The last recorded time without a heartbeat; 0 if there was one since. */
      silentMs: z.number(),
      info,
    },
    { key: 'id', writes: 'output' },
  )
}

/** The units of work. */
const units = table(
  2,
  {
    id: z.string(),
    /** The member that may be running it now. Route requests there. */
    owner: z.string().optional(),
    /** The fencing token of the owner's start. */
    token: z.int().optional(),
    /** The member that it is assigned to. It differs from `owner` during a hand-over. */
    target: z.string().optional(),
    /** It is deleted when its owner has stopped it. */
    isRemoved: z.boolean(),
  },
  { key: 'id', index: ['target'] },
)

/** The units that have an owner, by member first, so that a member follows only its own. */
const assignments = table(
  3,
  {
    member: z.string(),
    unit: z.string(),
    session: z.int(),
    token: z.int(),
    /** The member must stop the unit, and report that. */
    isRevoked: z.boolean(),
    /** The unit was in `failures` at this start, so the member must report when it has recovered. */
    hasFailed: z.boolean(),
  },
  // No unit gets two owners, even if a user's command has deleted its row in `units`.
  { key: ['member', 'unit'], unique: ['unit'] },
)

/** One row for each member. It is apart from `members`, so that a move does not resend the member's `info`. */
const loads = table(
  4,
  {
    member: z.string(),
    /** How many units are assigned to it. */
    units: z.int(),
    /** The offset of the last change that it has to apply. */
    changedAt: z.int(),
  },
  { key: 'member' },
)

/** The units whose `work` has thrown or is stuck on their present owner. A row is deleted when the unit moves, or runs for a session timeout. */
const failures = table(
  5,
  { unit: z.string(), member: z.string(), count: z.int(), error: z.string() },
  { key: 'unit' },
)

/** The members as the placement last saw them. Comparing with it needs no queue, which would grow while a placement fails. */
export function reportedTable<Info extends z.ZodType>(info: Info) {
  return table(
    6,
    { id: z.string(), session: z.int(), state: z.enum(['online', 'stopping', 'left']), info },
    { key: 'id', writes: 'output' },
  )
}

/** Whether something has happened since the placement last ran. */
const isPlacementDue = value(7, z.boolean(), false)

/** The latest restore that the fleet has noticed, and for how much longer no member may go online after it. */
const lastRestore = value(8, z.object({ offset: z.int(), waitMs: z.number() }), { offset: 0, waitMs: 0 })

/** What only the leader knows. The maps are by session. */
const leader = memory({}, () => ({
  /** See `judgeSilence`. */
  heardMs: new Map<number, number>(),
  /** This leader's `up` when it first heard from a member. */
  firstHeardMs: new Map<number, number>(),
  /** The offset at which it heard from that member a session timeout later. */
  lastedAt: new Map<number, number>(),
  /** Whether `placeStably` has left work until a member has lasted, or is no longer silent. */
  awaitsMember: false,
  /** The `changedAt` of a member at its last heartbeat that counted. */
  mustApply: new Map<number, number>(),
  /** Since when this leader counts the wait after a restore. */
  waitingSinceMs: undefined as number | undefined,
  placement: undefined as object | undefined,
  /** While it is false, the placement runs even if the log does not ask for it. */
  hasPlaced: false,
  /** See `isResting`. */
  stepBeganMs: undefined as number | undefined,
  restMs: 0,
}))

/** The parts that are the same in every fleet. */
export const commonParts = { units, assignments, loads, failures, isPlacementDue, lastRestore, leader }

/** The parts of a fleet that its users read. */
export interface PublicParts<Info extends z.ZodType> {
  readonly members: ReturnType<typeof membersTable<Info>>
  readonly units: typeof units
  readonly assignments: typeof assignments
  readonly loads: typeof loads
  readonly failures: typeof failures
}

/** All the data of a fleet. */
export type Parts = typeof commonParts & {
  readonly members: ReturnType<typeof membersTable<z.ZodUnknown>>
  readonly reported: ReturnType<typeof reportedTable<z.ZodUnknown>>
}

/** A fleet in a transaction. */
export type Records = Tx<Parts>
export type MemberRow = NonNullable<ReturnType<Records['members']['get']>>
export type UnitRow = NonNullable<ReturnType<Records['units']['get']>>
export type Assignment = NonNullable<ReturnType<Records['assignments']['get']>>
