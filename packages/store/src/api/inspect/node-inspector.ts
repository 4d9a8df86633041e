import { errorCode } from '@quorate/base'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { StoreNodeOptions } from '../../node/node-options.ts'
import { decodeInspection, inspectCommand, type Inspection } from '../../protocol/inspection.ts'
import { failure, type Reply } from '../../protocol/reply.ts'
import { assertNotEmpty, backupOf } from '../backup/backup-store.ts'
import { BackupSessions } from './backup-sessions.ts'
import { rowsOf, tablesOf } from './node-rows.ts'
import type { ResponseRoom } from '../../protocol/frame-limit.ts'

/** Responds to the requests of tools, which have no definition, with what this node's definition decodes. */
export class NodeInspector {
  readonly #node: () => StoreNode<any>
  readonly #backups: BackupSessions

  constructor(node: () => StoreNode<any>, ports: Pick<StoreNodeOptions<any>, 'clock' | 'random' | 'logger'>) {
    this.#node = node
    this.#backups = new BackupSessions({
      ...ports,
      take: (signal, allowStale) => backupOf(node(), undefined, signal, allowStale),
    })
  }

  async serve(input: Uint8Array, room: ResponseRoom): Promise<Reply> {
    try {
      const result = await this.#resultOf(decodeInspection(input), room)
      const answer = result instanceof Uint8Array ? result : Buffer.from(JSON.stringify(result))
      return { kind: 'answered', answer, offset: 0 }
    } catch (error) {
      // A tool then tries its next node.
      if (errorCode(error) === 'NODE_NOT_READY') throw error
      return failure(inspectCommand, error)
    }
  }

  close(): Promise<void> {
    return this.#backups.close()
  }

  async #resultOf(request: Inspection, { maxBytes, pageBytes }: ResponseRoom): Promise<object> {
    const node = this.#node()
    if ('allowStale' in request && !request.allowStale)
      await (request.kind === 'begin-backup' ? node.barrier() : node.confirm())
    if (request.kind === 'begin-backup') assertNotEmpty(node)
    if (!('id' in request)) await node.loading.pass()
    switch (request.kind) {
      case 'tables':
        return tablesOf(node)
      case 'rows':
        return rowsOf(node, request, maxBytes)
      case 'begin-backup':
        // It throws if the node has closed during the barrier.
        node.replicated()
        return { id: this.#backups.begin(pageBytes, request.allowStale) }
      case 'read-backup':
        return this.#backups.read(request.id, request.page, pageBytes)
      case 'end-backup':
        return this.#backups.end(request.id).then(() => ({}))
    }
  }
}
