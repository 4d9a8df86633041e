/** Kinds of log lines whose repeats one logger remembers. */
const maxKinds = 1_000

/** Sets `key` as the newest of `kinds`, and forgets the oldest beyond the limit. A forgotten kind is merely logged again. */
export function remember<Value>(kinds: Map<string, Value>, key: string, value: Value): void {
  kinds.delete(key)
  kinds.set(key, value)
  if (kinds.size > maxKinds) kinds.delete(kinds.keys().next().value!)
}
