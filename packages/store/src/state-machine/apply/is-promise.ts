/** Whether a function that must be synchronous returned a promise. That promise is ignored. */
export function isPromise(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || !('then' in value) || typeof value.then !== 'function')
    return false
  Promise.resolve(value).catch(() => {})
  return true
}
