/**
 * State that lasts for one leadership, like a `memory` part. It is attached to the part `looking`, because an application's part
 * with the name of a new one would replace it, and make the definition invalid.
 */
export function perTerm<State>(create: () => State): (tx: { readonly looking: object }) => State {
  const states = new WeakMap<object, State>()
  return ({ looking }) => {
    return states.getOrInsertComputed(looking, create)
  }
}
