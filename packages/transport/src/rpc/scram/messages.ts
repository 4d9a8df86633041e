/** A message that violates RFC 5802, or arrives out of sequence. */
export class ScramError extends Error {
  override readonly name = 'ScramError'
}

/**
 * The values of the attributes `names`, which must appear in that order. Later attributes are optional extensions, and are
 * ignored.
 *
 * @throws ScramError if one is missing, empty or misplaced
 */
export function readAttributes<const Names extends readonly string[]>(
  message: string,
  names: Names,
): { readonly [Name in Names[number]]: string } {
  const parts = message.split(',')
  const values = names.map((name, index) => {
    const part = parts[index] ?? ''
    if (!part.startsWith(`${name}=`) || part.length <= 2) throw new ScramError(`"${name}=" is missing`)
    return [name, part.slice(2)] as const
  })
  if (parts.slice(names.length).some((part) => part.startsWith('m=')))
    throw new ScramError('unsupported mandatory extension')
  return Object.fromEntries(values) as { readonly [Name in Names[number]]: string }
}

/** Decodes a binary attribute. @throws ScramError if it is not base64 */
export function readBase64(text: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64')
  if (bytes.toString('base64') !== text) throw new ScramError('a value is not base64')
  return new Uint8Array(bytes)
}

/** Encodes a binary attribute. */
export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64')
}

/** Escapes a name for a message, in which a comma would end it. */
export function escapeName(name: string): string {
  return name.replaceAll('=', '=3D').replaceAll(',', '=2C')
}

/** The name that {@link escapeName} wrote. @throws ScramError for any other `=` */
export function unescapeName(text: string): string {
  if (/=(?!2C|3D)/.test(text)) throw new ScramError('the name is not escaped')
  return text.replaceAll('=2C', ',').replaceAll('=3D', '=')
}
