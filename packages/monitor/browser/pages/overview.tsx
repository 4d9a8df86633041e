import type { MemberRow, OverviewPage } from '../../src/store/pages.ts'
import { Actions, duration, type PageProps, Plain } from '../parts.tsx'
import { Badge, Notice, number, Stats, Table, time } from '../shared/parts.tsx'

export function Overview({ data }: PageProps<'overview'>) {
  if (data === undefined) return <h1>Overview</h1>
  const {
    nodeId,
    role,
    leaderId,
    ready,
    offset,
    spareVoters,
    freeBytes,
    archive,
    members,
    projections,
    problems,
  } = data
  const hasPeers = members.length > 1
  return (
    <>
      <h1>
        Overview
        <small>
          node {nodeId} · {role} · offset {offset}
        </small>
      </h1>
      <section aria-label="Problems">
        {problems.length === 0 && <Notice severity="good">No node that responds reports a problem.</Notice>}
        {problems.map(({ nodeId: on, nodeIds, code, sinceMs, message, cause }) => (
          <Notice key={`${on} ${code} ${message}`} severity={cause ? 'neutral' : 'critical'}>
            <b>{code}</b> on {nodeIds.length > 1 ? 'nodes' : 'node'} {nodeIds.join(', ')} since{' '}
            {time(sinceMs).slice(0, 19)} UTC:{' '}
            <Plain text={cause ? `follows from ${cause.code} on node ${cause.nodeId}` : message} />
          </Notice>
        ))}
      </section>
      <Stats
        items={[
          ['This node', ready ? 'Ready' : 'Not ready', !ready && 'critical'],
          [
            'Leader',
            leaderId === undefined ? 'None' : `Node ${leaderId}`,
            leaderId === undefined && 'critical',
          ],
          [
            'Voters that may stop',
            number(hasPeers ? spareVoters! : null),
            hasPeers && spareVoters === 0 && 'warning',
          ],
          [
            'Archive lag',
            archive === undefined ? 'No archive' : duration(archive.lagMs),
            (archive?.lagMs ?? 0) > 60_000 && 'warning',
          ],
          ['Purge', purgeText(data.purge)],
          ['Free disk', freeBytes === undefined ? '–' : `${(freeBytes / 2 ** 30).toFixed(1)} GiB`],
        ]}
      />
      {members.length > 0 && (
        <Table
          label="Members"
          rows={members}
          keyOf={({ id, isVoter }) => `${id} ${isVoter}`}
          columns={[
            ['Node', ({ id }) => <b>{id}</b>],
            ['Status', (member) => <Status {...member} />],
            [
              'Role',
              ({ isLeader, isVoter }) =>
                isLeader ? <b class="accent">leader</b> : isVoter ? 'voter' : 'observer',
            ],
            ['Address', ({ address }) => address ?? '–', 'code'],
            ['Offset', (member) => member.offset ?? '–', 'number'],
          ]}
        />
      )}
      {projections.length > 0 && (
        <Table
          label="Projections"
          rows={projections}
          keyOf={({ name }) => name}
          columns={[
            ['Projection', ({ name }) => <Plain text={name} />, 'wrap'],
            ['Offset', (each) => each.offset, 'number'],
            ['Lag, offsets', (each) => number(Math.max(0, offset - each.offset)), 'number'],
          ]}
        />
      )}
      <Actions actions={data.actions} />
    </>
  )
}

function Status({ ready, isVoter }: MemberRow) {
  if (ready === undefined) return <Badge tone={isVoter ? 'critical' : 'neutral'}>no response</Badge>
  return <Badge tone={ready ? 'good' : 'warning'}>{ready ? 'ready' : 'not ready'}</Badge>
}

function purgeText({ stepsRemaining, unpurgedSinceMs }: OverviewPage['purge']): string {
  if (stepsRemaining > 0) return stepsRemaining > 1 ? 'Copying' : 'Deleting'
  return unpurgedSinceMs === undefined ? 'None due' : 'Due'
}
