/** Streams that exist only as events, in three versions of one application. Each command returns the offset of its event. */
import { command, event, upcast } from '@quorate/store'
import { z } from 'zod'
import { tagOf } from '../text.ts'

const fields = { id: z.int(), streams: z.array(z.int()) }
type Data = { readonly streams: readonly number[] }

/** Each stream has a tag with each prefix. The third version takes `topic` away, and adds `lane`. */
export const prefixes = {
  older: ['stream'],
  newer: ['stream', 'topic'],
  newest: ['stream', 'lane'],
} as const

/** The events of each version. */
export const eventTypes = {
  older: ['posted', 'replied'],
  newer: ['posted', 'replied', 'pinned'],
  newest: ['posted', 'replied', 'pinned'],
} as const

/** One of {@link eventTypes}. */
export type EventType = (typeof eventTypes.newest)[number]

function partsOf(options: { readonly tags: (data: Data) => string[]; readonly tagsVersion?: number }) {
  const [posted, replied, pinned] = [
    event(11, fields, options),
    event(12, fields, options),
    event(13, fields, options),
  ]
  return {
    posted,
    replied,
    pinned,
    post: command({ posted }, fields, (tx, input, at) => (tx.posted(input), at.offset)),
    reply: command({ replied }, fields, (tx, input, at) => (tx.replied(input), at.offset)),
    pin: command({ pinned }, fields, (tx, input, at) => (tx.pinned(input), at.offset)),
  }
}

const { posted, replied, post, reply } = partsOf({
  tags: ({ streams }) => streams.map((stream) => tagOf('stream', stream)),
})

export const olderStreams = { posted, replied, post, reply }

/** A new event type and a new tag. Only the text of `tags` shows the change. */
export const newerStreams = partsOf({
  tags: ({ streams }) => streams.flatMap((stream) => [tagOf('stream', stream), tagOf('topic', stream)]),
})

const tags = ({ streams }: Data): string[] =>
  streams.flatMap((stream) => [tagOf('stream', stream), tagOf('lane', stream)])
const recast = event(
  14,
  { id: z.int(), lanes: z.string(), isUpcast: z.boolean() },
  {
    tags: (data) => tags({ streams: streamsOf(data) }),
    tagsVersion: 1,
    upcasts: [upcast(12, fields, ({ id, streams }) => ({ id, lanes: streams.join(), isUpcast: true }))],
  },
)

/** An upcast, and a `tagsVersion` that adds one tag and removes another. */
export const newestStreams = {
  ...partsOf({ tags, tagsVersion: 1 }),
  replied: recast,
  reply: command({ replied: recast }, fields, (tx, { id, streams }, at) => {
    tx.replied({ id, lanes: streams.join(), isUpcast: false })
    return at.offset
  }),
}

/** The streams of an event of any version. */
export function streamsOf(data: Data | { readonly lanes: string }): readonly number[] {
  return 'lanes' in data ? data.lanes.split(',').map(Number) : data.streams
}
