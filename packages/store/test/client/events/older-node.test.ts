import { silentLogger, systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { event } from '../../../src/index.ts'
import { EventReader } from '../../../src/client/events/event-reader.ts'
import { TagComparison } from '../../../src/client/events/tags/tag-comparison.ts'
import { decodePage } from '../../../src/protocol/history/pages.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { engineOf } from '../../../src/state-machine/engine.ts'

/** Reads from a node of release 0.4 that has five records, none of which matches. */
function read(tagsVersion: number | undefined, query: object) {
  const Paid = event(1, { by: z.string() }, { tags: ({ by }) => [by], ...(tagsVersion && { tagsVersion }) })
  const source = async () => decodePage(Uint8Array.of(1, 5, 5))
  const ports: Any = { catalog: engineOf({ Paid }).events, source, clock: systemClock, logger: silentLogger }
  return Array.fromAsync(new EventReader({ ...ports, comparison: new TagComparison(ports) }).events(query))
}

t.test('a caller with a tagsVersion refuses the tags of a node that stores none', async (t) => {
  await t.rejects(read(2, { tags: ['ann'] }), { code: 'STORE_UPGRADE_PENDING' })
  t.same(await read(2, { types: ['Paid'] }), [])
  t.same(await read(undefined, { tags: ['ann'] }), [])
})
