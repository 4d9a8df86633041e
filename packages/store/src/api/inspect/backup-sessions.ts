import type { Cancel, Clock, Logger, Random } from '@quorate/base'
import { afterOthers, randomId, within } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'

/** Dependencies of {@link BackupSessions}. */
export interface BackupSessionsOptions {
  readonly take: (signal: AbortSignal, allowStale: boolean) => AsyncGenerator<Uint8Array, unknown, undefined>
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

interface Source {
  readonly pieces: AsyncGenerator<Uint8Array, unknown, undefined>
  /** What the last page has left of a piece. */
  rest: Uint8Array
}

interface Session {
  readonly source: Source
  readonly stop: AbortController
  /** The number of `page`, which is kept until the client asks for the next. */
  number: number
  page: Promise<Uint8Array>
  cancelExpiry?: Cancel
}

/** The first byte of a page. */
export const pageKinds = { notReady: 0, more: 1, last: 2 } as const

/** Each holds an image, and perhaps a temporary file with all events. */
const maxSessions = 2
const maxPageBytes = 524_288
/** Well below a client's timeout. Collecting the events of a large store takes minutes. */
const waitMs = 1_000
const idleMs = 60_000

/** The backups that clients are reading from this node, page by page. */
export class BackupSessions {
  readonly #options: BackupSessionsOptions
  readonly #sessions = new Map<string, Session>()

  constructor(options: BackupSessionsOptions) {
    this.#options = options
  }

  /** @param maxBytes - of the first page @returns its id @throws STORE_OVERLOADED */
  begin(maxBytes: number = Infinity, allowStale = false): string {
    if (this.#sessions.size >= maxSessions) {
      const message = `this node is sending ${maxSessions} backups already; one that nobody reads ends after a minute`
      throw new StoreError('STORE_OVERLOADED', message)
    }
    const id = randomId(this.#options.random)
    const stop = new AbortController()
    const source: Source = { pieces: this.#options.take(stop.signal, allowStale), rest: new Uint8Array() }
    this.#sessions.set(id, { source, stop, number: 0, page: nextPage(source, maxBytes) })
    this.#used(id)
    return id
  }

  /** @throws STORE_BACKUP_EXPIRED, and what `backupStore` throws */
  async read(id: string, number: number, maxBytes: number = Infinity): Promise<Uint8Array> {
    const session = this.#used(id)
    if (number === session.number + 1)
      Object.assign(session, { number, page: nextPage(session.source, maxBytes) })
    if (number !== session.number) throw expired()
    return within(this.#options.clock, waitMs, session.page, Uint8Array.of(pageKinds.notReady))
  }

  /** Idempotent. */
  async end(id: string): Promise<void> {
    const session = this.#sessions.get(id)
    this.#sessions.delete(id)
    session?.cancelExpiry?.()
    session?.stop.abort(expired())
    await session?.source.pieces
      .return(undefined)
      .catch((err: unknown) => this.#options.logger.warn({ err }, 'cannot release a backup'))
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#sessions.keys(), (id) => this.end(id)))
  }

  #used(id: string): Session {
    const session = this.#sessions.get(id)
    if (session === undefined) throw expired()
    session.cancelExpiry?.()
    session.cancelExpiry = this.#options.clock.setTimer(idleMs, () => void this.end(id))
    return session
  }
}

function nextPage(source: Source, maxBytes: number): Promise<Uint8Array> {
  const page = collect(source, Math.min(maxBytes, maxPageBytes))
  // The client's next read gets the failure.
  page.catch(() => undefined)
  return page
}

async function collect(source: Source, maxBytes: number): Promise<Uint8Array> {
  const all: Uint8Array[] = []
  for (let left = maxBytes; left > 0; await afterOthers()) {
    if (source.rest.length === 0) {
      const next = await source.pieces.next()
      if (next.done === true) return Buffer.concat([Uint8Array.of(pageKinds.last), ...all])
      source.rest = next.value
    }
    const part = source.rest.subarray(0, left)
    source.rest = source.rest.subarray(part.length)
    all.push(part)
    left -= part.length
  }
  return Buffer.concat([Uint8Array.of(pageKinds.more), ...all])
}

function expired(): StoreError {
  return new StoreError(
    'STORE_BACKUP_EXPIRED',
    'the node no longer has this backup: it has restarted, or nobody read the backup for a minute',
  )
}
