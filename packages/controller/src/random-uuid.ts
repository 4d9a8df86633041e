/** A KRaft id: a random UUID in 22 characters. It never begins with `-`, which a command line would take for an option. */
export function randomUuid(chance: { random(): number }): string {
  const bytes = Buffer.allocUnsafe(16)
  for (let i = 0; i < 16; i += 1) bytes[i] = Math.floor(chance.random() * 256)
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  const id = bytes.toString('base64url')
  if (!id.startsWith('-')) return id
  // Change the id instead of drawing again: a test's random source may repeat itself.
  bytes[0]! &= 0x7f
  return bytes.toString('base64url')
}
