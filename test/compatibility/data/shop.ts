/** The application of the fixtures with stored tags, erasures and consumers. */
import { command, event, projection, table } from '@quorate/store'
import { z } from 'zod'

const user = z.string()
const posting = { user, text: z.string() }
const tags = (data: { user: string }) => [`user:${data.user}`]

const profiles = table(1, { user, email: z.string() }, { key: 'user' })
const Paid = event(
  3,
  { user, cents: z.int() },
  { tags, tagsVersion: 1, erased: (data) => ({ ...data, user: 'nobody' }) },
)
const Forgotten = event(4, {})
/** The index writes a sorted file only for thousands of postings, so this event has the most tags that one may have. */
const Rated = event(
  5,
  { n: z.int() },
  {
    tags: ({ n }) => Array.from({ length: 32 }, (_, i) => `r${(n + i) % 99}`),
    tagsVersion: 1,
  },
)

function shopWith(postTags: (data: { user: string; text: string }) => string[], tagsVersion: number) {
  const Posted = event(2, posting, { tags: postTags, tagsVersion })
  return {
    profiles,
    Posted,
    Paid,
    Forgotten,
    Rated,
    register: command({ profiles }, profiles.fields, (tx, row) => tx.profiles.set(row)),
    post: command({ Posted }, posting, (tx, input) => {
      tx.Posted(input)
      return `posted ${input.text}`
    }),
    pay: command({ Paid }, Paid.fields, (tx, input) => tx.Paid(input)),
    rate: command({ Rated }, { count: z.int() }, (tx, { count }) => {
      for (let n = 0; n < count; n++) tx.Rated({ n })
    }),
    forget: command({ profiles, Forgotten }, { user }, (tx, input) => {
      tx.profiles.delete(input.user)
      tx.Forgotten({})
    }),
  }
}

/** The first version of the application. */
export const firstShop = shopWith((data) => [...tags(data), 'obsolete'], 1)

/** The second version, which adds a tag to posts and removes another. */
export const shop = shopWith((data) => [...tags(data), `length:${data.text.length}`], 2)

/** @param onEvent - is called for each event that the projection handles */
export function lastPosts(onEvent: () => void) {
  return projection(
    'last-posts',
    shop,
    { posts: table(1, posting, { key: 'user' }) },
    {
      Posted(tx, { data }) {
        onEvent()
        tx.posts.set(data)
      },
    },
    { rebuildOn: 'version', version: 1 },
  )
}
