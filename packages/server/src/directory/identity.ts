import { readFile } from 'node:fs/promises'
import { errorCode } from '@quorate/base'
import { replaceFile } from '@quorate/base/durable-file'
import { identifyStore, type StoreIdentity } from '@quorate/store'
import { z } from 'zod'
import { ServerError } from '../errors.ts'
import { layoutOf } from './layout.ts'
import { isKeptOut, notWritable } from './not-writable.ts'

/** Letters, digits, `_` and `-`; 64 at most. */
export const clusterId = z.string().regex(/^[A-Za-z0-9_-]{1,64}$/)

/** The part of the identity that the metadata store does not hold. */
const identitySchema = z.strictObject({ version: z.literal(1), clusterId })

/** Release 0.1 kept the whole identity in this file, under the same version number. */
const oldIdentitySchema = identitySchema.extend({
  nodeId: z.int().min(0),
  directoryId: z.string().min(1).max(64),
  joins: z.literal(true).exactOptional(),
})

/** The node and cluster that own a data directory. Never changes. */
export interface Identity extends StoreIdentity {
  readonly clusterId: string
}

/**
 * Reads the identity of `directory`; `undefined` if there is none.
 *
 * @throws DIRECTORY_NOT_WRITABLE if access is denied; DIRECTORY_DAMAGED if it is corrupt, or its store is missing
 */
export async function readIdentity(directory: string): Promise<Identity | undefined> {
  const { identity: path, metadata } = layoutOf(directory)
  let text: string
  try {
    text = await readFile(path, 'utf8')
  } catch (cause) {
    const code = errorCode(cause)
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined
    if (isKeptOut(code)) throw notWritable(directory, cause)
    throw damaged(`${path} cannot be read (${code})`, cause)
  }
  const old = oldIdentitySchema.safeParse(parseJson(text)).data
  if (old !== undefined)
    return {
      clusterId: old.clusterId,
      nodeId: old.nodeId,
      directoryId: old.directoryId,
      joins: old.joins === true,
    }
  const identity = identitySchema.safeParse(parseJson(text))
  if (!identity.success)
    throw damaged(`${path} is not a valid identity file of format version 1`, identity.error)
  const store = await identifyStore(metadata).catch((cause: unknown) => {
    throw damaged(`${metadata} is corrupt`, cause)
  })
  if (store === undefined) throw damaged(`${metadata} is missing`)
  return { clusterId: identity.data.clusterId, ...store }
}

/** Records the cluster of `directory`, atomically and durably. */
export function writeClusterId(directory: string, id: string): Promise<void> {
  const text = `${JSON.stringify({ version: 1, clusterId: id }, undefined, 2)}\n`
  return replaceFile(layoutOf(directory).identity, Buffer.from(text))
}

/** Whether the identity of the formatted `directory` is in the form of release 0.1. */
export async function hasOldIdentity(directory: string): Promise<boolean> {
  return oldIdentitySchema.safeParse(parseJson(await readFile(layoutOf(directory).identity, 'utf8'))).success
}

/** Writes the identity in the form of release 0.1, atomically and durably. */
export function writeOldIdentity(directory: string, { joins, ...identity }: Identity): Promise<void> {
  const text = `${JSON.stringify({ version: 1, ...identity, ...(joins && { joins }) }, undefined, 2)}\n`
  return replaceFile(layoutOf(directory).identity, Buffer.from(text))
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function damaged(what: string, cause?: unknown): ServerError {
  return new ServerError(
    'DIRECTORY_DAMAGED',
    what,
    'Keep the directory for inspection, and format an empty one with quorate format --join',
    { cause },
  )
}
