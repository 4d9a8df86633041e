/** Those of `keys` that are set. */
export function pick<Source extends object, Key extends keyof Source>(
  source: Source,
  ...keys: readonly Key[]
): { [Name in Key]?: Exclude<Source[Name], undefined> } {
  return Object.fromEntries(
    keys.filter((key) => source[key] !== undefined).map((key) => [key, source[key]]),
  ) as {
    [Name in Key]?: Exclude<Source[Name], undefined>
  }
}
