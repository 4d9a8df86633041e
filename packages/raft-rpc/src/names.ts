import { readText, viewOf } from './fields.ts'

/** Names in recent messages. A node sends and receives the same few in every fetch, and converting one calls native code. */
const recentNames: { readonly name: string; readonly bytes: Uint8Array }[] = []
const encoder = new TextEncoder()
const maxNameLength = 64
const maxRecentNames = 16
const maxRememberedBytes = 256

function remember(name: string, bytes: Uint8Array): void {
  if (bytes.byteLength <= maxRememberedBytes && recentNames.unshift({ name, bytes }) > maxRecentNames)
    recentNames.pop()
}

/** The UTF-8 of a cluster, quorum or directory id. The result is shared and must not be changed. */
export function nameBytes(name: string): Uint8Array {
  for (const recent of recentNames) if (recent.name === name) return recent.bytes
  const bytes = encoder.encode(name)
  if (name.isWellFormed()) remember(name, bytes)
  return bytes
}

/** Reads what {@link nameBytes} returned, from byte `from` to before byte `to`. */
export function readName(body: Uint8Array, from: number, to: number): string {
  for (const { name, bytes } of recentNames) {
    if (bytes.length !== to - from) continue
    let equal = 0
    while (equal < bytes.length && bytes[equal] === body[from + equal]) equal++
    if (equal === bytes.length) return name
  }
  const name = readText(viewOf(body), from, to)
  nameBytes(name)
  return name
}

/** @throws Error if `name` is empty or too long */
export function checkedName(field: string, name: string): string {
  if (name.length > 0 && name.length <= maxNameLength) return name
  throw new Error(`${field} has ${name.length} characters, not 1 to ${maxNameLength}`)
}
