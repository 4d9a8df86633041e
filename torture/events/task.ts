import { createRequire } from 'node:module'
import { join } from 'node:path'
import type * as StorePackage from '@quorate/store'
import type { StoreOptions } from '@quorate/store'
import type * as PostgresqlPackage from '@quorate/store-postgresql'
import { Pool, type PoolConfig } from 'pg'
import type * as Zod from 'zod'

/** A directory, or a store in PostgreSQL. */
export type Place =
  | {
      readonly path: string
      readonly id?: number
      readonly peers?: Readonly<Record<number, string>>
      readonly start?: 'join'
    }
  | {
      readonly connection: PoolConfig
      readonly name: string
      readonly indexPath?: string
      readonly isListening?: boolean
    }

/** What a process runs. The campaign rewrites it between two starts. */
export interface Task {
  /** The checkout whose packages it loads. */
  readonly root: string
  readonly place: Place
  readonly wantsHistory?: boolean
  /** The bundle of the application, and whether a quorum is reached with `connectStore`: see versions/. */
  readonly build?: string
  readonly isClient?: boolean
  /** See rewrite/. */
  readonly hasNewTag?: boolean
}

/** This checkout. */
export const ownRoot: string = join(import.meta.dirname, '..', '..')
export const accounts = 20

/** A pool that survives the loss of an idle connection. The next query reports an outage. */
export function poolOf(connection: PoolConfig): Pool {
  return new Pool(connection).on('error', () => undefined)
}

/** The store's package of a checkout, and the definition on it. A release without permanent history has no tags. */
export function load(root: string) {
  const require = createRequire(join(root, 'torture', 'package.json'))
  const api = require('@quorate/store') as typeof StorePackage
  const { postgresql } = require('@quorate/store-postgresql') as typeof PostgresqlPackage
  const { z } = require('zod') as typeof Zod
  const fields = { id: z.int() }
  const tags = ({ id }: { readonly id: number }): string[] => [`account:${id % accounts}`]
  const Paid = api.event(1, fields, root === ownRoot ? { tags } : {})
  const pay = api.command({ Paid }, fields, (tx, input, at) => {
    tx.Paid(input)
    return at.offset
  })
  const optionsOf = (place: Place): StoreOptions => {
    if ('path' in place) return place
    const { connection, name, isListening = true, ...rest } = place
    return {
      log: postgresql({ pool: poolOf(connection), name, ...(isListening && { listen: '127.0.0.1:0' }) }),
      ...rest,
    }
  }
  return { api, definition: { Paid, pay }, optionsOf }
}
