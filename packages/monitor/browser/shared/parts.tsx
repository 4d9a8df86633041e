import type { ComponentChildren, InputHTMLAttributes } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { href, type Query, type Route } from './route.ts'

export interface PropsOf<Data> {
  readonly query: Route['query']
  /** Undefined while it loads, and after an error. */
  readonly data: Data | undefined
}

export type Tone = 'critical' | 'good' | 'neutral' | 'warning'

interface Parent {
  readonly children: ComponentChildren
}

const searchDelayMs = 200

export function number(value: number | null): string {
  return value === null ? '–' : value.toLocaleString('en')
}

/** Producers choose timestamps, so one may be absent or out of range. */
export function time(ms: number): string {
  const date = new Date(ms)
  return ms < 0 || Number.isNaN(date.getTime()) ? '–' : date.toISOString().replace('T', ' ').slice(0, -1)
}

export function Badge({ tone, children }: Parent & { readonly tone: Tone }) {
  return <span class={`badge ${tone}`}>{children}</span>
}

export function Notice({ severity, children }: Parent & { readonly severity: Tone }) {
  return (
    <p
      class={`notice ${severity}`}
      role={severity === 'critical' || severity === 'warning' ? 'alert' : undefined}
    >
      {children}
    </p>
  )
}

export function Stats({
  items,
}: {
  readonly items: readonly (readonly [string, string, (Tone | false)?])[]
}) {
  return (
    <dl class="stats">
      {items.map(([label, value, tone]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd class={tone || undefined}>{value}</dd>
        </div>
      ))}
    </dl>
  )
}

interface TableProps<Row> {
  readonly label: string
  readonly rows: readonly Row[]
  /** Keeps the focus and the selection on a row while others come and go. */
  readonly keyOf: (row: Row) => number | string
  readonly columns: readonly (readonly [
    title: string,
    cell: (row: Row) => ComponentChildren,
    style?: string,
  ])[]
  readonly empty?: string
}

export function Table<Row>({ label, rows, keyOf, columns, empty }: TableProps<Row>) {
  return (
    <div class="card scroll">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map(([title, , style]) => (
              <th key={title} scope="col" class={style}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf(row)}>
              {columns.map(([title, cell, style]) => (
                <td key={title} class={style} data-title={title}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length === 0 && <p class="empty">{empty}</p>}
    </div>
  )
}

export interface Place {
  readonly name: string
  readonly query: Query
}

export function Pager({
  name,
  query,
  listing,
  partial,
}: Place & {
  readonly listing: { readonly next: string | null; readonly isPartial: boolean }
  readonly partial: string
}) {
  return (
    <nav class="toolbar" aria-label="Pages">
      {query['after'] !== undefined && (
        <a class="button" href={href(name, { ...query, after: null })}>
          First page
        </a>
      )}
      {listing.next !== null && (
        <a class="button" href={href(name, { ...query, after: listing.next })}>
          Next page
        </a>
      )}
      {listing.isPartial && <span class="muted">{partial}</span>}
    </nav>
  )
}

type InputProps = InputHTMLAttributes & {
  /** The value in the page's address. */
  readonly wanted: string | undefined
  /** The text that the field has put into the address last. The user may have typed on since. */
  readonly sent?: { current: string | undefined }
}

/** A field that follows the page's address, and keeps the focus while it does. */
export function Input({ wanted = '', sent, ...attributes }: InputProps) {
  const input = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => {
    if (wanted !== sent?.current) input.current!.value = wanted
    if (sent) sent.current = undefined
  }, [wanted])
  return <input ref={input} {...attributes} />
}

export function Search({ name, query, label }: Place & { readonly label: string }) {
  const timer = useRef(0)
  const sent = useRef<string | undefined>(undefined)
  useEffect(() => () => clearTimeout(timer.current), [])
  const search = (text: string) => {
    clearTimeout(timer.current)
    timer.current = window.setTimeout(() => {
      sent.current = text
      location.replace(href(name, { ...query, search: text || null, after: null }))
    }, searchDelayMs)
  }
  return (
    <Input
      type="search"
      aria-label={label}
      placeholder={`${label} ( / )`}
      wanted={query['search']?.toString()}
      sent={sent}
      onInput={({ currentTarget }) => search(currentTarget.value)}
    />
  )
}
