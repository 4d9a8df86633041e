import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { z } from 'zod'
import type { BrokerLink } from '../brokers/broker-link.ts'
import type { Comparisons } from '../metadata/comparisons.ts'
import type { PastImages } from '../metadata/past-images.ts'
import type { QuorumSampler } from '../metadata/quorum-sampler.ts'
import type { Listing } from '../pages.ts'
import type { Permission, Viewer } from '../viewer.ts'

/** What views read. */
export interface Sources {
  readonly store: Store<Controller>
  readonly brokers: BrokerLink
  readonly quorum: QuorumSampler
  readonly images: PastImages
  readonly comparisons: Comparisons
}

/** Produces the data of one page. */
export interface View<Data = unknown, Query = unknown> {
  readonly query: z.ZodType<Query>
  /** The viewer must have all of these. */
  needs(query: Query): readonly Permission[]
  /** Whether `read` omits rows by the viewer's permissions. Otherwise all viewers share one result. */
  readonly isFiltered?: true
  read(query: Query, sources: Sources, viewer: Viewer): Data | Promise<Data>
}

export function view<Data, Query>(definition: View<Data, Query>): View<Data> {
  return definition
}

export const pageSize = 50

export const wholeNumber = z
  .string()
  .regex(/^\d{1,15}$/, 'expected a whole number from 0')
  .transform(Number)

/** The page of `rows` that starts at index `after`. */
export function pageOf<Row>(rows: readonly Row[], after: number, isPartial: boolean): Listing<Row> {
  const end = after + pageSize
  return { rows: rows.slice(after, end), next: end < rows.length ? String(end) : null, isPartial }
}
