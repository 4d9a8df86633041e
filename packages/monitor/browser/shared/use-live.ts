import { useEffect, useState } from 'preact/hooks'
import type { Update } from '../../src/web/updates.ts'
import { queryString, type Route } from './route.ts'

/** The latest update, and the route that it belongs to. */
export interface Live extends Update<unknown> {
  readonly route?: Route
  readonly isDisconnected: boolean
}

/** The listener refuses a request whose headers exceed 8 KiB. */
const maxUrlLength = 6_000
const retryMs = 1_500
/** The node sends an event every second, or after a few if it is busy or a broker is slow. */
const silenceMs = 9_000

/** Streams the data of a route. A hidden tab disconnects, because a browser allows only six connections to a host. */
export function useLive(route: Route): Live {
  const url = `api/${encodeURIComponent(route.name)}${queryString(route.query)}`
  const [live, setLive] = useState<Live>({ isDisconnected: false })
  useEffect(() => {
    if (url.length > maxUrlLength) {
      const error = {
        code: 'CONSOLE_QUERY_INVALID',
        message: 'This text is too long for the console. Use the command line.',
      }
      return setLive((old) => ({
        ...(old.session && { session: old.session }),
        error,
        route,
        isDisconnected: false,
      }))
    }
    let source: EventSource | undefined
    let timer: number | undefined
    const stop = () => {
      source?.close()
      clearTimeout(timer)
    }
    const retry = () => {
      stop()
      setLive((old) => ({ ...old, isDisconnected: true }))
      timer = window.setTimeout(connect, retryMs)
    }
    const receive = ({ data, error, session, isLast }: Update<unknown>) => {
      clearTimeout(timer)
      timer = window.setTimeout(retry, silenceMs)
      if (isLast) connect()
      else if (session) setLive((old) => ({ ...old, session }))
      else if (data ?? error)
        setLive((old) => ({
          ...(old.session && { session: old.session }),
          ...(error ? { error } : { data }),
          route,
          isDisconnected: false,
        }))
    }
    function connect() {
      stop()
      if (document.hidden) return
      source = new EventSource(url)
      source.addEventListener('message', ({ data }) => receive(JSON.parse(data as string) as Update<unknown>))
      source.addEventListener('error', retry)
      timer = window.setTimeout(retry, silenceMs)
    }
    connect()
    document.addEventListener('visibilitychange', connect)
    return () => {
      stop()
      document.removeEventListener('visibilitychange', connect)
    }
  }, [url])
  return live
}
