import { useEffect, useState } from 'preact/hooks'
import type { Pages } from '../src/pages.ts'

export type Query = Readonly<Record<string, number | string | null | undefined>>

/** The address `#/topics?search=a` shows the data of `api/topics?search=a`. */
export interface Route {
  readonly name: string
  readonly query: Readonly<Record<string, string>>
}

export function queryString(query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== null)
  return given.length === 0
    ? ''
    : `?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}`
}

export function href(name: keyof Pages, query: Query = {}): string {
  return `#/${name}${queryString(query)}`
}

function currentRoute(): Route {
  const [, name = '', query = ''] = /^#\/?([^?]*)(.*)$/.exec(location.hash) ?? []
  return { name: name || 'cluster', query: Object.fromEntries(new URLSearchParams(query)) }
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute)
  useEffect(() => {
    const update = () => setRoute(currentRoute())
    addEventListener('hashchange', update)
    update()
    return () => removeEventListener('hashchange', update)
  }, [])
  return route
}
