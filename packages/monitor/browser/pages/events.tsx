import { Actions, type PageProps, Plain } from '../parts.tsx'
import { Input, Table, time } from '../shared/parts.tsx'
import { href } from '../shared/route.ts'

export function Events({ query, data }: PageProps<'events'>) {
  const { tag, type, until } = query
  const newest = data?.events[0]?.offset
  return (
    <>
      <h1>Events</h1>
      <form class="toolbar" onSubmit={filter}>
        <Input name="tag" type="search" aria-label="Tag" placeholder="Tag ( / )" wanted={tag} />
        <Input name="type" type="search" aria-label="Type" placeholder="Type" wanted={type} />
        <button type="submit">Filter</button>
        {(until ?? newest) !== undefined && (
          <a class="button" href={href('events', { tag, type, until: until === undefined ? newest : null })}>
            {until === undefined ? 'Pause' : 'Follow new events'}
          </a>
        )}
        {data && data.older !== null && (
          <a class="button" href={href('events', { tag, type, until: data.older })}>
            Older events
          </a>
        )}
      </form>
      {data && (
        <>
          <Table
            label="Events"
            rows={data.events}
            keyOf={({ offset }) => offset}
            empty="No event matches."
            columns={[
              ['Offset', ({ offset }) => offset, 'number narrow'],
              ['Time, UTC', ({ timeMs }) => time(timeMs), 'muted narrow'],
              [
                'Type',
                (event) => <a href={href('events', { tag, type: event.type })}>{event.type}</a>,
                'narrow',
              ],
              ['Tags', ({ tags }) => <Tags tags={tags} />, 'wrap key'],
              [
                'Data',
                (event) => (
                  <>
                    <Plain text={event.data} />{' '}
                    <span class="muted">
                      <Plain text={event.metadata} />
                    </span>
                  </>
                ),
                'code wrap',
              ],
            ]}
          />
          <Actions actions={data.actions} />
        </>
      )}
    </>
  )
}

function Tags({ tags }: { readonly tags: readonly string[] }) {
  return (
    <div class="fields">
      {tags.map((tag) => (
        <a key={tag} href={href('events', { tag })}>
          <Plain text={tag} />
        </a>
      ))}
    </div>
  )
}

function filter(event: SubmitEvent): void {
  event.preventDefault()
  const values = new FormData(event.currentTarget as HTMLFormElement)
  const valueOf = (name: string): string | null => (values.get(name) as string) || null
  location.hash = href('events', { tag: valueOf('tag'), type: valueOf('type') })
}
