// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, event, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threePlaces } from '../programs/everywhere.ts'

function application(kinds: string[], tagsVersion?: number): Any {
  const fields = { user: z.string(), kind: z.enum(kinds) }
  const tags = ({ user, kind }: Any) => [`user:${user}`, `kind:${kind}`]
  const Posted = event(1, fields, { tags, ...(tagsVersion && { tagsVersion }) })
  return { Posted, post: command({ Posted }, fields, (tx, input) => tx.Posted(input)) }
}

/** A client may read one user's stream, and so cannot compare tags. */
const authorization: Any = {
  commandNeeds: () => [],
  eventNeeds: ({ filters }: Any) =>
    filters.every(({ tags }: Any) => tags.includes('user:ann')) ? [] : undefined,
  isAllowed: () => true,
}
const [stream, text] = [{ tags: ['user:ann'] }, { user: 'ann', kind: 'text' }]

t.test(
  'a client that may not compare relies on an equal tagsVersion, although an enum has grown',
  async (t) => {
    const places = await threePlaces(t)
    const options = {
      path: places.path,
      id: 1,
      peers: { 1: places.peers[1] },
      history: 'permanent',
      authorization,
    } as const
    {
      await using store: Any = await openStore(application(['text', 'photo'], 1), options)
      await store.execute.post(text, { metadata: {} })
    }
    await using store: Any = await openStore(application(['text', 'photo', 'video'], 1), options)
    await store.execute.post(text)
    const connect = (version?: number): Any =>
      connectStore(application(['text', 'photo'], version), { peers: options.peers })

    await using reader = connect(1)
    t.same(await Array.fromAsync(reader.events(stream), ({ offset }: Any) => offset), [1, 2])
    await using writer = connect(1)
    await t.resolves(writer.execute.post(text, { unchanged: { ...stream, after: 2 } }))
    for (const version of [undefined, 2]) {
      await using other = connect(version)
      await t.rejects(Array.fromAsync(other.events(stream)), {
        code: 'STORE_UPGRADE_PENDING',
        details: { reason: 'tags-incomparable' },
      })
    }
  },
)
