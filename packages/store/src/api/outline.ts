import type { Definition } from '../schema/definition/parts.ts'
import { passiveEngineOf } from '../state-machine/engine.ts'
import type { Outline } from '../schema/codecs/shape.ts'
import { differences } from '../schema/evolution/outline-changes.ts'

/**
 * Describes the stored schema of a definition as plain data. Commit it beside the definition, for {@link incompatibilities}.
 *
 * @throws STORE_DEFINITION_INVALID
 */
export function outline(definition: Definition): Outline {
  return passiveEngineOf(definition).schema.types.packed.outline
}

/** An {@link outline} as the compiler sees it in a JSON file. */
export type JsonOutline = Readonly<Record<string, { readonly name: string; readonly kind: string }>>

/**
 * Lists the changes that would make data written under an older outline unreadable. An empty list means that it is compatible.
 *
 *     assert.deepEqual(incompatibilities(lastRelease, definition), [])
 *
 * @throws STORE_DEFINITION_INVALID
 */
export function incompatibilities(older: JsonOutline, definition: Definition): string[] {
  const engine = passiveEngineOf(definition)
  return [
    ...differences(engine.schema.types.withPipes(older as Outline, false), engine.outline),
    ...engine.schema.types.packed.differencesFrom(older as Outline),
  ]
}
