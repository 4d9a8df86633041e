/** Events about people, who can be forgotten. Every version of the application has the same ones. */
import { command, event } from '@quorate/store'
import { z } from 'zod'

const fields = { id: z.int(), people: z.array(z.int()) }
const options = {
  tags: ({ people }: { readonly people: readonly number[] }) => people.map(personTag),
  tagsVersion: 1,
}

/** Takes the place of the people in a masked event. */
export const nobody = -1

export function personTag(person: number): string {
  return `person:${person}`
}

/** An erasure removes the first, and masks the second. */
const confided = event(20, fields, options)
const owed = event(21, fields, { ...options, erased: ({ id }) => ({ id, people: [nobody] }) })
/** The command that erases writes it, so the model needs nothing of the store's own record. */
const forgot = event(22, { person: z.int() })

export const peopleParts = {
  confided,
  owed,
  forgot,
  confide: command({ confided }, fields, (tx, input) => tx.confided(input)),
  owe: command({ owed }, fields, (tx, input) => tx.owed(input)),
  forget: command({ forgot }, forgot.fields, (tx, input) => tx.forgot(input)),
}
