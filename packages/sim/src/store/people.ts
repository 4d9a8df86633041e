/** Events about people, who can be forgotten. Every version of the application has the same ones. */
import { command, entity, event } from '@quorate/store'
import { z } from 'zod'
import { tagOf } from '../text.ts'

const fields = { id: z.int(), people: z.array(z.int()) }
const options = {
  tags: ({ people }: { readonly people: readonly number[] }) => people.map(personTag),
  tagsVersion: 1,
}

export const personCount = 4

/** Takes the place of the people in a masked event. */
export const nobody = -1

export function personTag(person: number): string {
  return tagOf('person', person)
}

/** An erasure removes the first, and masks the second. */
const confided = event(20, fields, options)
const owed = event(21, fields, { ...options, erased: ({ id }) => ({ id, people: [nobody] }) })
/** The command that erases writes it, so the model needs nothing of the store's own record. */
const forgot = event(22, { person: z.int() })

/** Depends on every id, and on their order. */
export function digestOf(digest: number, id: number): number {
  return (31 * digest + id + 1) % 1_000_000_007
}

const evolve = (digest: number, { data }: { readonly data: { readonly id: number } }): number =>
  digestOf(digest, data.id)

/** The digest of the events about one person. */
export const dossier = entity(
  { confided, owed },
  {
    tags: ({ person }: { readonly person: number }) => [personTag(person)],
    initial: 0,
    evolve: { confided: evolve, owed: evolve },
    unknown: 'skip',
  },
)

/** What a command has read of a dossier. */
const tallied = event(23, { person: z.int(), digest: z.int() })
/** The consumer in the process `by` has handled the `tallied` at offset `of`. */
const echoed = event(24, { of: z.int(), by: z.int() })

/** The consumer with options has handled the events at `offsets` at the leader's time `nowMs`. */
const worked = event(40, { offsets: z.array(z.int()), dueMs: z.number(), nowMs: z.number() })

/** Reads the dossier of each person, writes an event about all of them, and reads them again. */
const tally = command({ dossier, confided, tallied }, fields, (tx, input) => {
  const read = (person: number): void => tx.tallied({ person, digest: tx.dossier.get({ person }) })
  input.people.forEach(read)
  tx.confided(input)
  input.people.forEach(read)
})

export const peopleParts = {
  tallied,
  echoed,
  tally,
  worked,
  work: command({ worked }, { offsets: z.array(z.int()), dueMs: z.number() }, (tx, input, at) =>
    tx.worked({ ...input, nowMs: at.now }),
  ),
  echo: command({ echoed }, echoed.fields, (tx, input) => tx.echoed(input)),
  confided,
  owed,
  forgot,
  confide: command({ confided }, fields, (tx, input) => tx.confided(input)),
  owe: command({ owed }, fields, (tx, input) => tx.owed(input)),
  forget: command({ forgot }, forgot.fields, (tx, input) => tx.forgot(input)),
}
