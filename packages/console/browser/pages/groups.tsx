import { Badge, Notice, number, Pager, Search, Stats, Table } from '../../../monitor/browser/shared/parts.tsx'
import { lagText } from '../../src/lag.ts'
import type { Lag } from '../../src/pages.ts'
import type { PageProps } from '../parts.tsx'
import { href } from '../../../monitor/browser/shared/route.ts'

export function Groups({ query, data }: PageProps<'groups'>) {
  return (
    <>
      <h1>Consumer groups</h1>
      <div class="toolbar">
        <Search name="groups" query={query} label="Search groups" />
      </div>
      {data && (
        <>
          <Warnings warnings={data.warnings} />
          <Table
            label="Consumer groups"
            rows={data.rows}
            keyOf={({ groupId }) => groupId}
            empty={
              query['search'] === undefined
                ? 'There are no groups that you may describe.'
                : 'No group matches.'
            }
            columns={[
              [
                'Group',
                ({ groupId }) => <a href={href('group', { group: groupId })}>{groupId || <i>empty id</i>}</a>,
                'wrap',
              ],
              [
                'State',
                ({ state }) => (
                  <Badge tone={state === 'Stable' ? 'good' : state === 'Empty' ? 'neutral' : 'warning'}>
                    {state}
                  </Badge>
                ),
              ],
              ['Type', ({ type }) => type],
              [
                'Topics',
                ({ topics }) => topics.slice(0, 5).join(', ') + (topics.length > 5 ? ', …' : ''),
                'wrap',
              ],
              ['Members', ({ memberCount }) => number(memberCount), 'number'],
              ['Coordinator', ({ coordinator }) => coordinator, 'number'],
              ['Lag', (row) => <b>{lagOf(row)}</b>, 'number'],
            ]}
          />
          <Bounds rows={data.rows} />
          <Pager
            name="groups"
            query={query}
            listing={data}
            partial="Only 1,000 groups were examined. Search to find others."
          />
        </>
      )}
    </>
  )
}

export function Group({ query, data }: PageProps<'group'>) {
  return (
    <>
      <h1>
        <a href={href('groups')}>Consumer groups</a> / <bdi>{query['group']}</bdi>
      </h1>
      {data && (
        <>
          <Warnings warnings={data.warnings} />
          <Stats
            items={[
              ['Lag', lagOf(data)],
              ['State', data.state],
              ['Type', data.type],
              ['Members', number(data.memberCount)],
              ['Coordinator', `Broker ${data.coordinator}`],
            ]}
          />
          <Table
            label="Offsets"
            rows={data.rows}
            keyOf={({ topic, partition }) => `${topic} ${partition}`}
            empty="The group has no offsets in topics that you may describe."
            columns={[
              [
                'Partition',
                ({ topic, partition }) => (
                  <a href={href('records', { topic, partition })}>{`${topic}-${partition}`}</a>
                ),
                'wrap',
              ],
              ['Member', ({ memberId }) => memberId ?? '–', 'code wrap'],
              ['Committed offset', ({ committed }) => number(committed), 'number'],
              ['High watermark', ({ end }) => number(end), 'number'],
              ['Lag', (row) => <b>{lagOf(row)}</b>, 'number'],
            ]}
          />
          <Bounds rows={[data]} />
          <Pager
            name="group"
            query={query}
            listing={data}
            partial="Only 10,000 of the group's partitions are listed."
          />
          <Table
            label="Members"
            rows={data.members}
            keyOf={({ memberId }) => memberId}
            empty="The group has no members."
            columns={[
              ['Member', ({ memberId }) => memberId, 'code wrap'],
              ['Client id', ({ clientId }) => clientId, 'wrap'],
              ['Host', ({ host }) => host, 'code'],
            ]}
          />
        </>
      )}
    </>
  )
}

function lagOf(lag: Lag): string {
  return lagText(lag, number) ?? '–'
}

function Bounds({ rows }: { readonly rows: readonly Lag[] }) {
  if (rows.every(({ lag, maxLag }) => maxLag === null || (lag ?? 0) === maxLag)) return null
  return (
    <p class="muted">
      A lag is a range while a partition has records and no committed offset, because the consumers choose
      where to start.
    </p>
  )
}

function Warnings({ warnings }: { readonly warnings: readonly string[] }) {
  return warnings.length === 0 ? null : <Notice severity="warning">{warnings.join(' ')}</Notice>
}
