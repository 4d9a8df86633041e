import type { S3Options } from '@quorate/archive-s3'
import type { PoolConfig } from 'pg'

/** What a process of the service runs, and where. */
export interface ServiceTask {
  readonly id: number
  /** See `serviceOf`. */
  readonly version: number
  readonly path: string
  /** The address that it binds. Others reach it by name, through a proxy. */
  readonly listen: string
  /** A file that stands for the name service: a JSON object with the address of each name. */
  readonly hosts: string
  readonly bucket: Pick<S3Options, 'url' | 'credentials'>
  /** @default the three processes form a quorum */
  readonly database?: PoolConfig
  /** The URL of the `Providers`. @default no handler calls an outside service */
  readonly providers?: string | undefined
}

/** The name of each voter. */
export const peers: Readonly<Record<number, string>> = {
  1: 'node-1:7000',
  2: 'node-2:7000',
  3: 'node-3:7000',
}

/** What one process knows of the whole store. */
export interface Books {
  /** The types of each order's events, in order. */
  readonly orders: Readonly<Record<string, readonly string[]>>
  /** The sum of the events `Paid`, and that of the projection. */
  readonly cents: readonly [paid: number, projected: number]
  /** How the effects of the consumers differ from one for each order, in the order of its product, and not before its deadline. */
  readonly consumerFaults: readonly string[]
  /** The number of each customer's reviews. */
  readonly reviews: Readonly<Record<string, number>>
  /** The revision of each cart. */
  readonly carts: Readonly<Record<number, number>>
}
