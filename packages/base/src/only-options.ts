/**
 * Refuses an option that `caller` would ignore, because an ignored condition or signal looks as if it had worked. It checks only
 * the names, so that it suits calls that are too frequent for `checkedOptions`. `undefined` and `null` mean no options.
 *
 * @throws TypeError for an own key that is not in `names`, whatever its value, for a bare signal, and for anything but an object
 */
export function onlyOptions(caller: string, options: unknown, names: readonly string[]): void {
  if (options === undefined || options === null) return
  if (typeof options !== 'object')
    throw refusal(caller, `the options must be an object, not a ${typeof options}`, names)
  // A signal has no own keys, and `instanceof` would miss one from another realm.
  if ('aborted' in options && 'addEventListener' in options) {
    if (names.includes('signal')) throw new TypeError(`${caller}: pass the signal as { signal }`)
    throw refusal(caller, 'a signal is not supported', names)
  }
  for (const name of Object.keys(options))
    if (!names.includes(name)) throw refusal(caller, `unknown option '${name}'`, names)
}

/** The names of all options, for {@link onlyOptions}. The compiler reports one that is missing from `names`. */
export function namesOf<Options>(names: Readonly<Record<keyof Options & string, true>>): readonly string[] {
  return Object.keys(names)
}

function refusal(caller: string, problem: string, names: readonly string[]): TypeError {
  return new TypeError(`${caller}: ${problem}; expected { ${names.join(', ')} }`)
}
