import type { z } from 'zod'
import type { Transfer } from '../../client/events/transfer.ts'
import { encodePageRequest, type PageRequest, schemaCommand } from '../../protocol/history/pages.ts'
import {
  backupResponse,
  encodeInspection,
  inspectCommand,
  type InspectionOf,
  type RowsPage,
  rowsResponse,
  type TableDescription,
  tablesResponse,
} from '../../protocol/inspection.ts'
import { decodeRead, encodeRead } from '../../protocol/messages/read-message.ts'
import { errorOf } from '../../protocol/reply.ts'
import { pageKinds } from './backup-sessions.ts'

/** What a tool reads from a running node. Each method throws what the node responds with. */
export class NodeReads {
  readonly #transfer: Transfer

  constructor(transfer: Transfer) {
    this.#transfer = transfer
  }

  /** The text of the recorded schema. It needs the rights of `request`. */
  async schema(request: PageRequest): Promise<string> {
    return Buffer.from(await this.#read(schemaCommand, encodePageRequest(request))).toString()
  }

  tables(): Promise<TableDescription[]> {
    return this.#json({ kind: 'tables' }, tablesResponse)
  }

  rows(request: Omit<InspectionOf<'rows'>, 'kind'>): Promise<RowsPage> {
    return this.#json({ ...request, kind: 'rows' }, rowsResponse)
  }

  /** The bytes of a backup. While the node prepares it, an empty piece comes every second. */
  async *backup(allowStale: boolean): AsyncGenerator<Uint8Array, void, undefined> {
    const { id } = await this.#json({ kind: 'begin-backup', allowStale }, backupResponse)
    try {
      for (let page = 0, kind = 0; kind !== pageKinds.last; page += Number(kind === pageKinds.more)) {
        const bytes = await this.#inspect({ kind: 'read-backup', id, page })
        kind = bytes[0] ?? pageKinds.last
        yield bytes.subarray(1)
      }
    } finally {
      // Without this request, the backup expires.
      await this.#inspect({ kind: 'end-backup', id }).catch(() => undefined)
    }
  }

  async #json<Response>(
    request: Parameters<typeof encodeInspection>[0],
    schema: z.ZodType<Response>,
  ): Promise<Response> {
    return schema.parse(JSON.parse(Buffer.from(await this.#inspect(request)).toString()))
  }

  #inspect(request: Parameters<typeof encodeInspection>[0]): Promise<Uint8Array> {
    // Only a page of a backup is worth a repetition. A second `begin-backup` would hold a second backup on the node.
    const ask = request.kind === 'read-backup' ? this.#transfer.read : this.#transfer.once
    return this.#read(inspectCommand, encodeInspection(request), ask)
  }

  async #read(command: string, input: Uint8Array, ask = this.#transfer.once): Promise<Uint8Array> {
    const reply = decodeRead(await ask(encodeRead({ command, input })))
    if (reply.kind !== 'answered') throw errorOf(command, reply)
    return reply.answer
  }
}
