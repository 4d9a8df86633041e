import type { ArchiveLineage, BackupInfo, ConsumerInfo, StoreStatus } from '@quorate/store'
import type { rowsResponse, tablesResponse } from '@quorate/store/internal'
import type { z } from 'zod'
import { escapeControls } from '../render/escape.ts'
import type { Column } from '../render/growing-table.ts'
import { renderTable } from '../render/table.ts'
import { bestStatus, problemsIn, type Survey } from './survey.ts'

const left = (title: string): Column => ({ title })
const right = (title: string): Column => ({ title, align: 'right' })

export function timeView(ms: number): string {
  return new Date(ms).toISOString()
}

function secondsView(ms: number | undefined): string {
  return ms === undefined ? '-' : `${(ms / 1_000).toFixed(1)} s`
}

export function bytesView(bytes: number): string {
  return bytes < 2 ** 30 ? `${(bytes / 2 ** 20).toFixed(1)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`
}

export function surveyView({ nodes, mayStopOne }: Survey): string {
  const best = bestStatus(nodes)
  const responding = nodes.flatMap(({ address, status }) => (status ? [{ address, status }] : []))
  const rows = responding.map(({ address, status }) => {
    const { nodeId, role, ready, offset, indexedOffset = '-', freeBytes, release = '-' } = status
    return [
      nodeId,
      address,
      role,
      ready ? 'yes' : 'no',
      offset,
      indexedOffset,
      freeBytes === undefined ? '-' : bytesView(freeBytes),
      release,
    ]
  })
  // A voter whose disk was replaced is listed beside the observer that now has its id.
  for (const { id, address = '-', isVoter, isLeader, ready, offset } of best.members)
    if (responding.every(({ status }) => status.nodeId !== id || (isVoter && status.role === 'observer')))
      rows.push([
        id,
        address,
        isLeader ? 'leader' : isVoter ? 'follower' : 'observer',
        ready === undefined ? (address === '-' ? 'unknown' : 'no response') : ready ? 'yes' : 'no',
        offset ?? '-',
        '-',
        '-',
        '-',
      ])
  // The message of a consequence would advise the wrong repair.
  const problems = problemsIn(nodes).map(
    ({ nodeId, code, sinceMs, message, cause }) =>
      `node ${nodeId}: ${code} since ${timeView(sinceMs)}: ${cause ? `follows from ${cause.code} on node ${cause.nodeId}` : message}`,
  )
  const lines = [
    best.leaderId === undefined
      ? 'there is no leader'
      : `node ${best.leaderId} leads; ${mayStopOne ? 'one more node may stop' : 'no node may stop'}`,
    ...factsOf(best),
    ...responding.flatMap(({ status }) =>
      status.projections.map(
        ({ name, offset }) => `node ${status.nodeId}: the projection ${name} is at offset ${offset}`,
      ),
    ),
    ...nodes.flatMap(({ address, error }) =>
      error ? `${address} gave no status, so its problems are unknown: ${error.message}` : [],
    ),
    ...(problems.length === 0 ? ['the nodes that responded report no problems'] : problems),
  ]
  const columns = [
    right('node'),
    left('address'),
    left('role'),
    left('ready'),
    right('offset'),
    right('indexed'),
    right('free'),
    left('release'),
  ]
  return [
    renderTable(
      columns,
      rows.toSorted(([one], [other]) => Number(one) - Number(other)),
    ),
    '',
    ...lines.map(escapeControls),
  ].join('\n')
}

function factsOf({ archive, purge, rewriteRemaining }: StoreStatus): string[] {
  return [
    archive && `the archive has offset ${archive.offset}, and is ${secondsView(archive.lagMs)} behind`,
    purge.unpurgedSinceMs !== undefined &&
      `an erasure has waited for a purge since ${timeView(purge.unpurgedSinceMs)}`,
    (purge.stepsRemaining > 0 || rewriteRemaining > 0) && progressView({ purge, rewriteRemaining }),
  ].filter((line) => typeof line === 'string')
}

export function progressView({
  purge,
  rewriteRemaining,
}: Pick<StoreStatus, 'purge' | 'rewriteRemaining'>): string {
  if (purge.stepsRemaining === 1) return 'a purge is deleting the old files'
  if (purge.stepsRemaining === 0 && rewriteRemaining === 0) return 'waiting for the other nodes'
  return `a ${purge.stepsRemaining > 0 ? 'purge' : 'rewrite'} has ${rewriteRemaining} offsets left to copy`
}

export function consumersView(consumers: readonly ConsumerInfo[]): string {
  if (consumers.length === 0) return 'the store has no consumers'
  const columns = [
    left('name'),
    left('state'),
    right('node'),
    right('position'),
    right('lag'),
    right('pending'),
    right('parked'),
  ]
  const rows = consumers.map(({ name, state, nodeId = '-', position, lagMs, pending, parked }) => [
    name,
    state,
    nodeId,
    position,
    secondsView(lagMs),
    pending,
    parked.length,
  ])
  const notes = consumers.flatMap(({ name, failure, parked }) => [
    ...(failure
      ? [
          `${name} last failed at offset ${failure.offset}, ${timeView(failure.timeMs)}: ${[failure.code, failure.message ?? []].flat().join(': ')}`,
        ]
      : []),
    ...(parked.length > 0
      ? [
          `${name} has parked the offsets ${parked.slice(0, 20).join(', ')}${parked.length > 20 ? ' and more' : ''}`,
        ]
      : []),
  ])
  return [renderTable(columns, rows), ...(notes.length > 0 ? [''] : []), ...notes.map(escapeControls)].join(
    '\n',
  )
}

export function tablesView(tables: z.output<typeof tablesResponse>): string {
  if (tables.length === 0) return 'the store has no tables, and no projection runs on this node'
  return renderTable(
    [left('table'), left('projection'), left('key'), left('storage'), right('rows')],
    tables.map(({ name, projection = '-', key, storage, rows }) => [
      name,
      projection,
      key.join(',') || '-',
      storage,
      rows,
    ]),
  )
}

export function rowsView({ fields, rows }: Pick<z.output<typeof rowsResponse>, 'fields' | 'rows'>): string {
  const cells = rows.map((row) =>
    fields.map((field) => (Object.hasOwn(row, field) ? JSON.stringify(row[field]) : '-')),
  )
  return renderTable(
    fields.map((field) => left(escapeControls(field))),
    cells,
  )
}

export function backupView({ offset, createdAtMs, bytes, checksum }: BackupInfo): string {
  return `offset ${offset}, taken ${timeView(createdAtMs)}, ${bytes} bytes, checksum ${checksum}`
}

export function lineagesView(lineages: readonly ArchiveLineage[]): string {
  if (lineages.length === 0) return 'the archive is empty'
  const table = renderTable(
    [left('lineage'), left('parent'), right('bases'), left('from'), left('until'), right('offset')],
    lineages.map(({ id, parent = '-', bases, end }) => [
      id,
      parent,
      bases.length,
      bases[0] ? timeView(bases[0].timeMs) : '-',
      timeView(end.timeMs),
      end.offset,
    ]),
  )
  const gaps = lineages.flatMap(({ id, gaps: all }) =>
    all.map(({ after, resumesAt }) => {
      const until = resumesAt
        ? `before ${timeView(resumesAt.timeMs)} (offset ${resumesAt.offset})`
        : 'until it has a new base'
      return `${id} has a gap: it has no point after ${timeView(after.timeMs)} (offset ${after.offset}) ${resumesAt ? 'and ' : ''}${until}`
    }),
  )
  return [table, ...gaps].join('\n')
}
