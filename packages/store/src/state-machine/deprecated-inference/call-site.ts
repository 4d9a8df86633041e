/** The code that called `below`. Undefined on a runtime that does not tell. */
export function callSite(below: (...args: never[]) => unknown): NodeJS.CallSite | undefined {
  const saved = ['prepareStackTrace', 'stackTraceLimit'].map(
    (name) => [name, Reflect.get(Error, name)] as const,
  )
  const holder: { stack?: unknown } = {}
  Reflect.set(Error, 'prepareStackTrace', (_: unknown, sites: unknown) => sites)
  Reflect.set(Error, 'stackTraceLimit', 1)
  try {
    Error.captureStackTrace?.(holder, below)
    return Array.isArray(holder.stack) ? (holder.stack[0] as NodeJS.CallSite | undefined) : undefined
  } finally {
    for (const [name, value] of saved) Reflect.set(Error, name, value)
  }
}

type Site = NodeJS.CallSite | undefined

/** Whether one spread or `Object.assign` made both reads. Other built-ins, such as `JSON.stringify`, use what they read. */
export function isOneSpread(first: Site, second: Site): boolean {
  if (first === undefined || second === undefined) return false
  const file = second.isEval() ? 'eval' : second.getFileName()
  if (!file) return first.getFunctionName() === 'assign' && second.getFunctionName() === 'assign'
  return (
    !file.startsWith('node:') &&
    first.getFileName() === second.getFileName() &&
    first.getLineNumber() === second.getLineNumber() &&
    first.getColumnNumber() === second.getColumnNumber()
  )
}

/** False only if the two are known to be in different functions. */
export function mayBeOneFunction(first: Site, second: Site): boolean {
  return first === undefined || second === undefined || functionOf(first) === functionOf(second)
}

function functionOf(site: NodeJS.CallSite): string {
  const start = [site.getEnclosingLineNumber?.(), site.getEnclosingColumnNumber?.()]
  return [site.getFileName(), site.getFunctionName(), ...start].join()
}
