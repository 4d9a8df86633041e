import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { json } from 'node:stream/consumers'
import { Refusal, type Store, StoreError } from '@quorate/store'
import type { definition } from './flags.ts'

type FlagStore = Store<typeof definition>

/**
 * Serves GET /flags, PUT /flags/NAME `{ percent }`, POST /flags/NAME/raise `{ by }` and DELETE /flags/NAME on any node. GET
 * /events streams every change.
 */
export function httpApi(store: FlagStore): RequestListener {
  async function answer(request: IncomingMessage): Promise<unknown> {
    const [, resource, encoded = '', action = ''] = (request.url ?? '').split('/')
    const name = decodeURIComponent(encoded)
    switch (`${request.method} ${resource} ${action}`.trim()) {
      case 'GET flags':
        return [...store.image.flags]
      case 'PUT flags':
        return store.execute.set({ name, ...((await json(request)) as { percent: number }) })
      case 'POST flags raise':
        return store.execute.raise({ name, ...((await json(request)) as { by: number }) })
      case 'DELETE flags':
        return store.execute.remove({ name })
      default:
        throw new Refusal('not-found', {})
    }
  }

  return (request, response) => {
    if (request.url === '/events') {
      void sendEvents(store, request, response)
      return
    }
    answer(request).then(
      (body) => response.writeHead(200).end(JSON.stringify(body ?? null)),
      (error: unknown) => response.writeHead(statusOf(error)).end(String(error)),
    )
  }
}

/** Server-sent events. A reconnecting browser sends its last offset, and receives the changes since then. */
async function sendEvents(
  store: FlagStore,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const closed = new AbortController()
  response.on('close', () => closed.abort())
  response.writeHead(200, { 'content-type': 'text/event-stream' })
  const last = Number(request.headers['last-event-id'])
  const after = Number.isSafeInteger(last) ? { after: last } : {}
  for await (const { offset, rows, reset } of store.changes({ ...after, signal: closed.signal })) {
    const flags = [...rows.flags].map(({ key, after }) => ({ name: key, percent: after?.percent ?? null }))
    response.write(`id: ${offset}\ndata: ${JSON.stringify({ reset, flags })}\n\n`)
  }
  response.end()
}

function statusOf(error: unknown): number {
  if (error instanceof Refusal) return error.code === 'not-found' || error.code === 'unknown' ? 404 : 409
  if (!(error instanceof StoreError)) return 400
  return error.code === 'STORE_INPUT_INVALID' ? 400 : 503
}
