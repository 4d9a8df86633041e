import { peerSchemasOf, recordedSchemaId, withAnnouncements } from '../../protocol/announcements.ts'
import type { Announcement } from '../../protocol/batch-codec.ts'
import type { PeerSchema } from '../../schema/evolution/peer-schema.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Folded } from '../replica/folded.ts'

/** The members' definitions as the leader knows them at one place in the log, committed or not. */
export class MemberSchemas {
  readonly byNode: Folded['memberSchemas']
  /** Those that differ from this node's. */
  readonly others: readonly PeerSchema[]
  readonly #engine: Machine
  readonly #ownId: number | undefined

  /** @param ownId - its entry may be from an earlier start of this node */
  constructor(engine: Machine, ownId: number | undefined, byNode: Folded['memberSchemas']) {
    this.#engine = engine
    this.#ownId = ownId
    this.byNode = byNode
    this.others = peerSchemasOf(engine, new Map([...byNode].filter(([id]) => id !== ownId)))
  }

  /** The definition that has written the stored data. */
  get recorded(): string | undefined {
    return this.byNode.get(recordedSchemaId)
  }

  at(byNode: Folded['memberSchemas']): MemberSchemas {
    return byNode === this.byNode ? this : new MemberSchemas(this.#engine, this.#ownId, byNode)
  }

  with(announcement: Announcement): MemberSchemas {
    return this.at(withAnnouncements(this.byNode, [announcement]))
  }
}
