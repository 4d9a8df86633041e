import { createCipheriv, createDecipheriv, createHash, createHmac, hkdfSync, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { StoreError } from '../../../errors.ts'

/* docs/formats/archive.md describes these bytes. */

const magic = Buffer.from('QUORATEA')
const version = 1
const headerBytes = magic.length + 2
const saltBytes = 32
const tagBytes = 16
const checksumBytes = 32
/** Limits decompression. A valid chunk has at most 4 MiB and a segment 8 MiB, plus one batch or record. */
const maxContentBytes = 1_073_741_824

/** Compresses the contents of an object with Zstandard. */
export type Compress = (contents: Uint8Array) => Promise<Uint8Array> | Uint8Array

/** Compresses outside the event loop. */
export const compressInBackground: Compress = (contents) =>
  promisify(zlib.zstdCompress)(contents, { params: { [zlib.constants.ZSTD_c_compressionLevel]: 1 } })

/** Wraps compressed contents in a checksum and, with a key, encrypts them. Both cover `name`, so no object can stand in for another. */
export function seal(name: string, compressed: Uint8Array, key: Uint8Array | undefined): Uint8Array {
  const parts: Uint8Array[] = [magic, Uint8Array.of(version, Number(key !== undefined))]
  if (key === undefined) parts.push(compressed)
  else {
    // The salt does not come from the `Random` port: tests seed that port, and a repeated salt would reveal
    // the contents.
    const salt = randomBytes(saltBytes)
    const cipher = createCipheriv('aes-256-gcm', ...secretsOf(key, salt)).setAAD(Buffer.from(name))
    parts.push(salt, cipher.update(compressed), cipher.final(), cipher.getAuthTag())
  }
  return Buffer.concat([...parts, checksumOf(name, parts)])
}

/** @returns the contents @throws STORE_ARCHIVE_DAMAGED, STORE_ARCHIVE_UNREADABLE */
export function unseal(name: string, bytes: Uint8Array, key: Uint8Array | undefined): Uint8Array {
  const checked = bytes.subarray(0, -checksumBytes)
  if (checked.length < headerBytes || !checksumOf(name, [checked]).equals(bytes.subarray(-checksumBytes)))
    throw damaged(name, 'fails its checksum')
  const [written, isEncrypted] = checked.subarray(magic.length)
  if (written !== version)
    throw unreadable(name, `has format version ${written}, and this release reads version ${version}`)
  if (isEncrypted === 1 && key === undefined) throw unreadable(name, 'is encrypted; give the `key`')
  if (isEncrypted !== 1 && key !== undefined) throw unreadable(name, 'is not encrypted, but a `key` is given')
  const body = checked.subarray(headerBytes)
  const compressed = key === undefined ? body : decrypted(name, body, key)
  return parsed(name, () => zlib.zstdDecompressSync(compressed, { maxOutputLength: maxContentBytes }))
}

/**
 * Identifies the contents of a segment. With a key, the digest is an HMAC, so that a reader of the names
 * cannot confirm a guess of the contents.
 */
export function digestOf(contents: Uint8Array, key: Uint8Array | undefined): string {
  const hash =
    key === undefined
      ? createHash('sha256')
      : createHmac('sha256', derived(key, new Uint8Array(), 'digest', 32))
  return hash.update(contents).digest('hex')
}

/** STORE_ARCHIVE_DAMAGED */
export function damaged(object: string, what: string, cause?: unknown): StoreError {
  const message = `the object ${object} of the archive ${what}`
  return new StoreError('STORE_ARCHIVE_DAMAGED', message, { object }, cause === undefined ? {} : { cause })
}

/** @throws STORE_ARCHIVE_DAMAGED if `parse` throws */
export function parsed<Value>(name: string, parse: () => Value): Value {
  try {
    return parse()
  } catch (cause) {
    throw damaged(name, 'is malformed', cause)
  }
}

function unreadable(object: string, why: string): StoreError {
  return new StoreError('STORE_ARCHIVE_UNREADABLE', `the object ${object} of the archive ${why}`, { object })
}

function decrypted(name: string, body: Uint8Array, key: Uint8Array): Uint8Array {
  try {
    const secrets = secretsOf(key, body.subarray(0, saltBytes))
    const decipher = createDecipheriv('aes-256-gcm', ...secrets, { authTagLength: tagBytes })
    decipher.setAAD(Buffer.from(name)).setAuthTag(body.subarray(-tagBytes))
    return Buffer.concat([decipher.update(body.subarray(saltBytes, -tagBytes)), decipher.final()])
  } catch {
    throw unreadable(name, 'was encrypted with another key, or has been altered')
  }
}

/**
 * Derives a key and a nonce for one object. With one key for all objects, the risk of a repeated nonce would
 * limit their number.
 */
function secretsOf(key: Uint8Array, salt: Uint8Array): [key: Buffer, nonce: Buffer] {
  const secrets = derived(key, salt, 'object', 44)
  return [secrets.subarray(0, 32), secrets.subarray(32)]
}

function derived(key: Uint8Array, salt: Uint8Array, purpose: string, bytes: number): Buffer {
  return Buffer.from(hkdfSync('sha256', key, salt, `quorate archive ${purpose}`, bytes))
}

function checksumOf(name: string, parts: readonly Uint8Array[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha256').update(name)).digest()
}
