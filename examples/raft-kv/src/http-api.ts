import type { IncomingMessage, RequestListener } from 'node:http'
import { text } from 'node:stream/consumers'
import { RaftError, type RaftNode } from '@quorate/raft'
import type { Command, KeyValueMap } from './key-value-map.ts'

type Answer = readonly [status: number, body?: string, headers?: Readonly<Record<string, string>>]

const callTimeoutMs = 1_000
const maxValueBytes = 1_048_576

/** Serves GET, PUT and DELETE of /keys/NAME, GET /status and POST /transfer. `nodes`: where each serves HTTP. */
export function httpApi(raft: RaftNode, map: KeyValueMap, nodes: Map<number, string>): RequestListener {
  async function answer(request: IncomingMessage): Promise<Answer> {
    const { method, url = '', headers } = request
    const [, resource, key = ''] = url.split('/')
    if (method === 'GET' && resource === 'status') return [200, JSON.stringify(raft.status())]
    if (method === 'POST' && resource === 'transfer') return [200, String(await raft.transferLeadership())]
    if (resource !== 'keys' || !/^[\w.-]+$/.test(key)) return [404, 'keys are letters, digits and _ . -']
    if (method === 'GET') return read(key)
    const condition = conditionIn(headers)
    if (condition === undefined) return [400, 'conditions are If-Match: "REVISION" and If-None-Match: *']
    if (method === 'DELETE') return write({ key, ...condition })
    if (method !== 'PUT') return [405]
    if (!(Number(headers['content-length']) <= maxValueBytes)) return [413, `at most ${maxValueBytes} bytes`]
    return write({ key, ...condition, value: await text(request) })
  }

  /** On any node: once `read` resolves, this node's map has everything that was committed before the call. */
  async function read(key: string): Promise<Answer> {
    await raft.read({ signal: AbortSignal.timeout(callTimeoutMs) })
    const entry = map.get(key)
    return entry === undefined ? [404] : [200, entry[0], etag(entry[1])]
  }

  async function write(command: Command): Promise<Answer> {
    const payload = Buffer.from(JSON.stringify(command))
    const outcome = await raft.submit(payload, { signal: AbortSignal.timeout(callTimeoutMs) })
    if (outcome.status === 'rejected') throw outcome.error
    if (outcome.status === 'unknown')
      return [504, `the outcome of the write is unknown: ${outcome.error.message}`]
    const conflict = map.conflict(outcome.baseOffset)
    return conflict === undefined ? [200, '', etag(outcome.baseOffset)] : [412, '', etag(conflict)]
  }

  /** Maps a rejection to a response. Nothing was written, so the client may retry, on the leader if it is known. */
  function refusal(error: Error, { method, url }: IncomingMessage): Answer {
    const leaderId = error instanceof RaftError ? error.details['leaderId'] : undefined
    const leader = method === 'GET' ? undefined : nodes.get(leaderId as number)
    return leader === undefined ? [503, error.message] : [307, '', { location: `http://${leader}${url}` }]
  }

  return (request, response) => {
    void answer(request)
      .catch((error: Error) => refusal(error, request))
      .then(([status, body = '', headers = {}]) => response.writeHead(status, headers).end(body))
  }
}

function etag(revision: number | null): Readonly<Record<string, string>> {
  return revision === null ? {} : { etag: `"${revision}"` }
}

/** `If-Match: "7"` requires revision 7, and `If-None-Match: *` an absent key. @returns nothing for other conditions */
function conditionIn(headers: IncomingMessage['headers']): Pick<Command, 'expected'> | undefined {
  const { 'if-match': match, 'if-none-match': noneMatch } = headers
  if (match === undefined && noneMatch === undefined) return {}
  if (match === undefined) return noneMatch === '*' ? { expected: null } : undefined
  const revision = /^"(\d+)"$/.exec(match)?.[1]
  return revision === undefined ? undefined : { expected: Number(revision) }
}
