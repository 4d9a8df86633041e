import type { ClusterPage, NodeRow } from '../../src/pages.ts'
import { LagChart } from '../lag-chart.tsx'
import { Badge, Notice, number, Stats, Table, type Tone } from '../../../monitor/browser/shared/parts.tsx'
import type { PageProps } from '../parts.tsx'
import { href } from '../../../monitor/browser/shared/route.ts'

const tones: Readonly<Record<NodeRow['status'], Tone>> = {
  up: 'good',
  fenced: 'warning',
  stopping: 'warning',
  unreachable: 'critical',
  unknown: 'neutral',
}

const balancerStates: Readonly<Record<ClusterPage['balancer'], string>> = {
  off: 'Off',
  idle: 'Idle',
  moving: 'Moving',
  paused: 'Paused',
  stalled: 'Stalled',
  unknown: '?',
}

export function Cluster({ data }: PageProps<'cluster'>) {
  if (data === undefined) return <h1>Cluster</h1>
  const { clusterId, epoch, offset, leaderId, offline, underReplicated, nodes, problems, lag } = data
  const up = nodes.filter(({ status }) => status === 'up').length
  return (
    <>
      <h1>
        Cluster
        <small>
          {clusterId} · epoch {epoch} · offset {offset}
        </small>
      </h1>
      <section aria-label="Problems">
        {problems.length === 0 && <Notice severity="good">No problems.</Notice>}
        {problems.map(({ severity, text, filter }) => (
          <Notice key={filter ?? text} severity={severity}>
            {text} {filter && <a href={href('topics', { filter })}>Show topics</a>}
          </Notice>
        ))}
      </section>
      <Stats
        items={[
          [
            'Active controller',
            leaderId === null ? 'None' : `Node ${leaderId}`,
            leaderId === null && 'critical',
          ],
          ['Nodes up', `${leaderId === null ? '?' : up} of ${nodes.length}`, up < nodes.length && 'warning'],
          ['Topics', number(data.topics)],
          ['Partitions', number(data.partitions)],
          ['Offline', number(offline), offline > 0 && 'critical'],
          ['Under-replicated', number(underReplicated), underReplicated > 0 && 'warning'],
          ['Balancer', balancerStates[data.balancer], data.balancer === 'stalled' && 'warning'],
        ]}
      />
      <div class="columns">
        <LagChart title="Metadata lag in offsets" lag={lag} measure="offsets" />
        <LagChart title="Metadata lag in seconds" lag={lag} measure="ms" />
      </div>
      <Table
        label="Nodes"
        rows={nodes}
        keyOf={({ id }) => id}
        columns={[
          ['Node', ({ id }) => <b>{id}</b>],
          [
            'Status',
            ({ status, isDrained }) => (
              <>
                <Badge tone={tones[status]}>{status}</Badge>
                {isDrained && (
                  <>
                    {' '}
                    <Badge tone="neutral">drain</Badge>
                  </>
                )}
              </>
            ),
          ],
          ['Roles', ({ roles }) => roles.join(', ')],
          ['Quorum', ({ quorum }) => (quorum === 'leader' ? <b class="accent">leader</b> : quorum)],
          ['Address', ({ address }) => address ?? '–', 'code'],
          ['Rack', ({ rack }) => rack ?? '–'],
          ['Partitions led', ({ leaders }) => number(leaders), 'number'],
          ['Lag, offsets', ({ lagOffsets }) => number(lagOffsets), 'number'],
          ['Lag, ms', ({ lagMs }) => number(lagMs), 'number'],
        ]}
      />
    </>
  )
}
