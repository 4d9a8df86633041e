import { isPlainObject } from './is-plain-object.ts'

/**
 * Refuses a security option inside an object that the user implements, such as `nodeOf` in an `authentication`. It would be ignored, and
 * protect nothing. Other members are the program's own, as are the fields of a class.
 *
 * @param places - the objects, by their path in the options
 * @param inEffect - the security options of `caller`, each with the value that applies, or `true` if any value is as good. A program may
 *   spread one object into several places, so a copy of what applies is no mistake
 * @throws TypeError
 */
export function assertSecurityInPlace(
  caller: string,
  places: Readonly<Record<string, unknown>>,
  inEffect: Readonly<Record<string, unknown>>,
): void {
  for (const [path, place] of Object.entries(places)) {
    if (!isPlainObject(place)) continue
    for (const [name, applied] of Object.entries(inEffect)) {
      const value = place[name]
      // Beside its rules, a program may keep its users under that name.
      if (name === 'credentials' && !('begin' in Object(value))) continue
      // An empty list is the default of a config file, and protects nothing.
      const isSet = Array.isArray(value) ? value.length > 0 : Boolean(value)
      if (isSet && applied !== true && value !== applied)
        throw new TypeError(
          `${caller}: \`${path}.${name}\` has no effect there; docs/security.md shows where \`${name}\` belongs`,
        )
    }
  }
}
