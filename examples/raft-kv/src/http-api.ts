import type { IncomingMessage, RequestListener } from 'node:http'
import { json, text } from 'node:stream/consumers'
import { errorCode } from '@quorate/base'
import { type NamedVoter, type Outcome, RaftError, type RaftNode, type SessionSequence } from '@quorate/raft'
import { type Command, type Entries, resultAt } from './commands.ts'

type Answer = readonly [status: number, body?: string, headers?: Readonly<Record<string, string>>]

const callTimeoutMs = 1_000
const maxValueBytes = 1_048_576
const inTime = () => ({ signal: AbortSignal.timeout(callTimeoutMs) })

/** Serves the requests that the README lists. `nodes`: where each of the first voters serves HTTP. */
export function httpApi(raft: RaftNode, map: Entries, nodes: Map<number, string>): RequestListener {
  async function answer(request: IncomingMessage): Promise<Answer> {
    const { method, url = '', headers } = request
    const [, resource, key = ''] = url.split('/')
    if (Number(headers['content-length']) > maxValueBytes) return [413, `at most ${maxValueBytes} bytes`]
    if (headers['transfer-encoding'] !== undefined) return [413, 'a body needs a Content-Length']
    if (method === 'GET' && resource === 'status') return [200, JSON.stringify(raft.status())]
    if (method === 'POST' && resource === 'transfer') return [200, String(await raft.transferLeadership())]
    if (method === 'POST' && resource === 'sessions') return [200, String(await raft.openSession(inTime()))]
    if (method === 'POST' && resource === 'voters') return addVoter(request)
    if (resource !== 'keys' || !/^[\w.-]+$/.test(key)) return [404, 'keys are letters, digits and _ . -']
    if (method === 'GET') return read(key)
    const condition = conditionIn(headers)
    if (condition === undefined) return [400, 'conditions are If-Match: "REVISION" and If-None-Match: *']
    if (method === 'DELETE') return write({ key, ...condition }, request)
    if (method === 'POST') return write({ key, ...condition, increments: true }, request)
    if (method !== 'PUT') return [405]
    return write({ key, ...condition, value: await text(request) }, request)
  }

  /** On any node: once `read` resolves, this node's map has everything that was committed before the call. */
  async function read(key: string): Promise<Answer> {
    await raft.read(inTime())
    const entry = await map.get(key)
    return entry === undefined ? [404] : [200, entry[0], etag(entry[1])]
  }

  async function write(command: Command, request: IncomingMessage): Promise<Answer> {
    const session = sessionIn(request.headers)
    if (session === null) return [400, 'a session is Session: ID/SEQUENCE']
    const outcome = await submit(command, session)
    if (outcome.status === 'unknown') return unknown(outcome.error.message)
    if (outcome.status === 'rejected') {
      if (isSessionError(outcome.error)) return [409, outcome.error.message]
      const leader = leaderIn(outcome.error)
      // Two nodes may each take the other for the leader, so a write is forwarded only once.
      if (leader === undefined || session === undefined || 'forwarded' in request.headers) throw outcome.error
      return forward(command, request, leader)
    }
    const result = await resultAt(map, outcome.baseOffset).catch(() => undefined)
    if (result === undefined) return [410, 'the write is committed, but its result is not available']
    const { conflict, value = '' } = result
    return conflict === undefined ? [200, value, etag(outcome.baseOffset)] : [412, '', etag(conflict)]
  }

  async function submit(command: Command, session: SessionSequence | undefined): Promise<Outcome> {
    const payload = Buffer.from(JSON.stringify(command))
    const attempt = () => raft.submit(payload, { ...inTime(), ...(session && { session }) })
    const outcome = await attempt()
    if (outcome.status !== 'rejected' || !isSessionError(outcome.error)) return outcome
    // A deposed leader may not know the session's latest writes. After a read, this node does.
    await raft.read(inTime())
    return attempt()
  }

  /** The new voter must be running with `--join`. */
  async function addVoter(request: IncomingMessage): Promise<Answer> {
    try {
      await raft.addVoter((await json(request)) as NamedVoter)
      return [200]
    } catch (error) {
      if (errorCode(error) === 'RAFT_NOT_LEADER') throw error
      return [errorCode(error) === 'RAFT_CHANGE_UNKNOWN' ? 504 : 409, (error as Error).message]
    }
  }

  /** The HTTP address of the leader that a rejection names. That of a voter that has joined is in the log. */
  function leaderIn(error: Error): string | undefined {
    const leaderId = error instanceof RaftError ? error.details['leaderId'] : undefined
    const voter = raft.status().voters.find(({ id }) => id === leaderId)
    return nodes.get(leaderId as number) ?? voter?.endpoints?.['http']
  }

  /** Maps a rejection to a response. Nothing was written, so the client may retry, on the leader if it is known. */
  function refusal(error: Error, { method, url }: IncomingMessage): Answer {
    const leader = method === 'GET' ? undefined : leaderIn(error)
    return leader === undefined ? [503, error.message] : [307, '', { location: `http://${leader}${url}` }]
  }

  return (request, response) => {
    void answer(request)
      .catch((error: Error) => refusal(error, request))
      .then(([status, body = '', headers = {}]) => response.writeHead(status, headers).end(body))
  }
}

/** Passes a write to the leader. A failure leaves its outcome unknown, which the session makes harmless. */
async function forward({ value }: Command, request: IncomingMessage, leader: string): Promise<Answer> {
  const { method = '', url } = request
  const headers = {
    ...pick(request.headers, 'session', 'if-match', 'if-none-match'),
    forwarded: 'by=_follower',
  }
  try {
    const options = { method, headers, body: value ?? null, redirect: 'manual', ...inTime() } as const
    const response = await fetch(`http://${leader}${url}`, options)
    const passed = pick(Object.fromEntries(response.headers), 'etag', 'location')
    return [response.status, await response.text(), passed]
  } catch (error) {
    return unknown((error as Error).message)
  }
}

function pick(headers: IncomingMessage['headers'], ...names: string[]): Record<string, string> {
  return Object.fromEntries(
    names.filter((name) => name in headers).map((name) => [name, String(headers[name])]),
  )
}

function unknown(why: string): Answer {
  return [504, `the outcome of the write is unknown: ${why}`]
}

function isSessionError(error: Error): boolean {
  return errorCode(error) === 'RAFT_SESSION_EXPIRED' || errorCode(error) === 'RAFT_SEQUENCE_OUT_OF_ORDER'
}

function etag(revision: number | null): Readonly<Record<string, string>> {
  return revision === null ? {} : { etag: `"${revision}"` }
}

/** `Session: 7/2` is the second write of session 7. @returns `null` if the header is invalid */
function sessionIn({ session }: IncomingMessage['headers']): SessionSequence | undefined | null {
  if (session === undefined) return undefined
  const match = /^(\d{1,15})\/(\d{1,9})$/.exec(String(session))
  return match && { id: Number(match[1]), sequence: Number(match[2]) }
}

/** `If-Match: "7"` requires revision 7, and `If-None-Match: *` an absent key. @returns nothing for other conditions */
function conditionIn(headers: IncomingMessage['headers']): Pick<Command, 'expected'> | undefined {
  const { 'if-match': match, 'if-none-match': noneMatch } = headers
  if (match === undefined && noneMatch === undefined) return {}
  if (match === undefined) return noneMatch === '*' ? { expected: null } : undefined
  const revision = /^"(\d+)"$/.exec(match)?.[1]
  return revision === undefined ? undefined : { expected: Number(revision) }
}
