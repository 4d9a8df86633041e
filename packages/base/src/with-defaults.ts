/** Like `{ ...defaults, ...given }`, except that an explicit `undefined` does not replace a default. */
export function withDefaults<Defaults extends object, Given extends object>(
  defaults: Defaults,
  given: Given | undefined,
): Defaults & Given {
  const merged = { ...defaults, ...given } as Record<string, unknown>
  for (const [name, value] of Object.entries(defaults)) if (merged[name] === undefined) merged[name] = value
  return merged as Defaults & Given
}
