import type { Config, Inconsistency } from './schema.ts'

const pathKeys = new Set(['dataDirectory', 'certificate', 'key', 'authorities'])
const addressKeys = new Set(['address', 'advertised', 'controllerAddresses'])

/**
 * Values that fit the schema but are almost certainly mistakes. `format` refuses them. A formatted node only warns, because
 * its data may be in a directory whose name is such a value.
 */
export function suspectValues(config: Config): readonly Inconsistency[] {
  return Array.from(stringsOf(config, [])).flatMap(({ path, text }) => {
    const fault = faultOf(String(path.findLast((part) => typeof part === 'string')), text)
    return fault === undefined ? [] : [{ path, what: `"${path.join('.')}" ${fault}` }]
  })
}

function faultOf(key: string, text: string): string | undefined {
  if (/password|secret|token/i.test(key)) return undefined
  const isPath = pathKeys.has(key)
  const variable =
    /\$\{(\w+)[^}]*\}|\$\((\w+)\)/.exec(text) ?? (isPath ? /\$([A-Z_]\w*)|%([A-Z_]\w*)%/i.exec(text) : null)
  if (variable !== null)
    return `contains ${variable[0]}, which is not expanded; write \${env:${variable[1] ?? variable[2]}}`
  if (isPath && text.startsWith('~')) return 'starts with ~, which is not expanded; write ${env:HOME}'
  if (key === 'host' && /[@/\s]|^[^:]*:\d+$/.test(text)) return 'must be only a host name or an IP address'
  if (!addressKeys.has(key)) return undefined
  if (/[@/,]/.test(text)) return 'must be one host:port, without a node ID or a protocol'
  const port = Number(text.slice(text.lastIndexOf(':') + 1))
  return port < 1 || port > 65_535 ? 'must have a port from 1 to 65535' : undefined
}

function* stringsOf(
  value: unknown,
  path: Inconsistency['path'],
): Generator<{ readonly path: Inconsistency['path']; readonly text: string }> {
  if (typeof value === 'string') yield { path, text: value }
  if (typeof value !== 'object' || value === null) return
  for (const [key, inner] of Object.entries(value))
    yield* stringsOf(inner, [...path, Array.isArray(value) ? Number(key) : key])
}
