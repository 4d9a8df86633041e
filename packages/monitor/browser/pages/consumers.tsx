import type { ConsumerRow } from '../../src/store/pages.ts'
import { Actions, duration, type PageProps, Plain } from '../parts.tsx'
import { Badge, number, Search, Table, time } from '../shared/parts.tsx'
import { href } from '../shared/route.ts'

const tones = { held: 'good', free: 'warning', paused: 'critical', stuck: 'critical' } as const

export function Consumers({ query, data }: PageProps<'consumers'>) {
  return (
    <>
      <h1>
        Consumers{' '}
        <small>
          {data &&
            data.total > data.consumers.length &&
            `the first ${data.consumers.length} of ${data.total}`}
        </small>
      </h1>
      <div class="toolbar">
        <Search name="consumers" query={query} label="Search consumers" />
      </div>
      {data && (
        <>
          <Table
            label="Consumers"
            rows={data.consumers}
            keyOf={({ name }) => name}
            empty={query['search'] === undefined ? 'No consumers.' : 'No consumer matches.'}
            columns={[
              [
                'Consumer',
                ({ name }) => (
                  <b>
                    <Plain text={name} />
                  </b>
                ),
                'wrap',
              ],
              ['State', (consumer) => <State {...consumer} />],
              ['Node', ({ nodeId }) => nodeId ?? '–'],
              ['Position', ({ position }) => position, 'number'],
              ['Lag', ({ lagMs }) => duration(lagMs), 'number'],
              ['Pending', ({ pending }) => number(pending), 'number'],
              ['Parked', ({ parked }) => number(parked), 'number'],
              ['Last failure', ({ failure }) => (failure ? <Failure {...failure} /> : '–'), 'wrap'],
            ]}
          />
          {data.consumers
            .filter(({ actions }) => actions.length > 0)
            .map(({ name, actions }) => (
              <section key={name}>
                <h2>
                  <Plain text={name} />
                </h2>
                <Actions actions={actions} />
              </section>
            ))}
        </>
      )}
    </>
  )
}

function State({ state, isStuck }: ConsumerRow) {
  const shown = isStuck && state === 'held' ? 'stuck' : state
  return <Badge tone={tones[shown]}>{shown}</Badge>
}

function Failure({ offset, timeMs, code, message }: NonNullable<ConsumerRow['failure']>) {
  return (
    <>
      <Plain text={message ?? code} />
      <br />
      <small>
        <a href={href('events', { until: offset })}>offset {offset}</a>, {time(timeMs).slice(0, 19)} UTC
      </small>
    </>
  )
}
