import { clusterAction } from '@quorate/raft-rpc'
import type { Need } from '@quorate/transport'
import { announceCommand, endCommand, recordedSchemaId } from '../protocol/announcements.ts'
import type { Asker } from '../protocol/asker.ts'
import { changesCommand } from '../features/changes/change-messages.ts'
import { consumerReadCommand, decodeConsumerRead } from '../features/consumers/consumer-reads.ts'
import { decodePageRequest, eventsCommand, historyCommand, schemaCommand } from '../protocol/history/pages.ts'
import { decodePurgeRequest, purgeCommand } from '../protocol/history/purge-messages.ts'
import { everything } from '../protocol/history/query.ts'
import { subscriptionsCommand } from '../protocol/history/subscription-messages.ts'
import { decodeInspection, inspectCommand } from '../protocol/inspection.ts'
import type { CommandRequest, Reply } from '../protocol/reply.ts'
import { migrateCommand } from '../state-machine/migrations/migrations.ts'
import { consumerCommand } from '../state-machine/system/consumer-command.ts'
import { consumersCommand } from '../state-machine/system/consumers-command.ts'
import { idCommand } from '../state-machine/system/id-command.ts'
import { importCommand } from '../state-machine/system/import-command.ts'
import { lineageCommand } from '../state-machine/system/lineage-command.ts'
import type { ChangeServer } from '../features/changes/node/change-server.ts'
import { screenConsumerRequest } from '../features/consumers/node/consumer-gate.ts'
import type { ConsumerSurvey } from '../features/consumers/node/consumer-survey.ts'
import type { EventHistory } from '../node/event-history.ts'
import type { ReadPace } from '../node/events/read-pace.ts'
import type { StoreNodeOptions } from '../node/node-options.ts'
import type { Purges } from '../node/purge/purges.ts'
import type { Replica } from '../node/replica/replica.ts'
import type { CommandGuard, Guarded } from '../node/rpc/command-guard.ts'
import type { LoadGate } from '../node/rpc/load-gate.ts'
import type { ResponseRoom } from '../protocol/frame-limit.ts'
import type { ServePage } from '../node/events/subscription-sessions.ts'

/** A built-in request that any node serves from what it has. */
interface BuiltInRead extends Guarded {
  readonly name: string
  readonly runsOn: 'any'
  /** Whether it reads the node's state without a barrier, and so waits until the node has loaded the store. */
  readonly isUnconfirmed?: (request: CommandRequest) => boolean
  readonly serve: (
    request: CommandRequest,
    asker: Asker | undefined,
    room: ResponseRoom,
  ) => Reply | Promise<Reply>
}

/** A built-in request to the leader. Without `serve` it goes to the executor, in order with the other commands. */
interface BuiltInCommand extends Guarded {
  readonly name: string
  readonly runsOn: 'leader'
  readonly serve?: (request: CommandRequest) => Promise<Reply>
  /** Runs just before the executor gets the request. @returns undefined if it may run */
  readonly screen?: (request: CommandRequest) => Reply | undefined
}

/** A request that no definition declares. Its `needs` are mandatory, so that a new one cannot be open to every caller by accident. */
export type BuiltInRequest = BuiltInRead | BuiltInCommand

/** The parts of a node that serve the built-in requests. */
export interface BuiltInParts extends Pick<
  StoreNodeOptions<any>,
  'engine' | 'ordering' | 'authorization' | 'inspector' | 'clock' | 'random' | 'logger'
> {
  readonly replica: Replica
  readonly loading: LoadGate
  readonly history: EventHistory
  readonly purges: Pick<Purges, 'answer'>
  readonly survey: Pick<ConsumerSurvey, 'serve'>
  readonly changes: Pick<ChangeServer, 'selectedBy' | 'serve'>
}

const describe: Need = { ...clusterAction, operation: 'describe' }
const alter: Need = { ...clusterAction, operation: 'alter' }
const nodesOnly: Guarded['needs'] = () => [clusterAction]
const consumerNeeds: Guarded['needs'] = (request, needs) => needs.ofConsumerCommand(request)

const pageNeeds: Guarded['needs'] = ({ input }, needs) => {
  const { isFromNode, isOfReceipts, isComparison, query } = decodePageRequest(input)
  if (isFromNode === true || isOfReceipts === true) return [clusterAction]
  // A comparison returns events whatever its query says.
  return needs.ofEvents(isComparison === true ? everything : query)
}

/** Its caller takes the node's last event for the store's. A subscription or a comparison continues later. */
function isStalePage({ input }: CommandRequest): boolean {
  const { isLinearizable, isComparison, waitMs } = decodePageRequest(input)
  return isLinearizable !== true && isComparison !== true && waitMs === 0
}

const surveyNeeds: Guarded['needs'] = ({ input }, needs) => {
  const read = decodeConsumerRead(input)
  if (read.kind === 'list') return [describe]
  const others = read.kind === 'holder' ? (read.others ?? []) : []
  return [read.name, ...others].flatMap((name) => needs.ofConsumer(name))
}

const inspectionNeeds: Guarded['needs'] = ({ input }, needs) => {
  const request = decodeInspection(input)
  if (request.kind === 'tables') return [describe]
  // A backup holds everything, as does the log that a node may fetch.
  if (request.kind !== 'rows') return [clusterAction]
  return needs.ofRows({ table: request.table, projection: request.projection })
}

const purgeNeeds: Guarded['needs'] = ({ input }) => [
  decodePurgeRequest(input).do === 'purge' ? alter : clusterAction,
]

/** The built-in requests of a node, by name. The caller must authorize a request before it serves it. */
export function builtInRequests(
  parts: BuiltInParts,
  guard: CommandGuard | undefined,
): ReadonlyMap<string, BuiltInRequest> {
  const { replica, history, purges, survey, changes, inspector, loading } = parts
  const pageRefusal = (request: CommandRequest, asker: Asker | undefined): Reply | undefined =>
    guard?.refusal(request, asker, { needs: pageNeeds, api: eventsCommand })
  // The caller may have lost its rights while the page waited for events.
  const page = (
    request: CommandRequest,
    asker: Asker | undefined,
    { pageBytes, path }: ResponseRoom,
    signal?: AbortSignal,
    pace?: ReadPace,
  ): Promise<Reply> =>
    history
      // A session limits its own pages, which outlive the request that has added them.
      .serve(request.input, signal, pace, pageBytes, pace ? undefined : path)
      .then((reply) => pageRefusal(request, asker) ?? reply)
  const session: BuiltInRead['serve'] = (request, asker, room) => {
    const serve: ServePage = (input, signal, pace) => {
      const added = { ...request, input }
      const refusal = pageRefusal(added, asker)
      if (refusal === undefined) return page(added, asker, room, signal, pace)
      return loading.isOpen ? refusal : loading.pass().then(() => serve(input, signal, pace))
    }
    return history.sessions.handle(request.input, asker, serve, room.pageBytes)
  }
  const schema = (): Reply => {
    const text = replica.folded.memberSchemas.get(recordedSchemaId) ?? '{}'
    return { kind: 'answered', answer: Buffer.from(text), offset: 0 }
  }
  const screen = (request: CommandRequest): Reply | undefined => screenConsumerRequest(parts, request)
  const ofChanges: BuiltInRead = {
    name: changesCommand,
    runsOn: 'any',
    needs: ({ input }, needs) => {
      const all: Need[] = []
      // Not `flatMap`, which would take a promise from `rowNeeds` for one permission.
      for (const { table, prefix, where } of changes.selectedBy(input, needs.principal))
        all.push(
          ...needs.ofRows({
            table: table.slot.name,
            prefix,
            ...(where && { where: { [where[0]]: where[1] } }),
          }),
        )
      return all
    },
    serve: (request, asker, { pageBytes, path }) =>
      changes.serve({
        input: request.input,
        principal: (request.onBehalfOf ?? asker)?.principal,
        pageBytes,
        path,
        refusal: () => guard?.refusal(request, asker, ofChanges),
      }),
  }
  const requests: BuiltInRequest[] = [
    ofChanges,
    { name: eventsCommand, runsOn: 'any', needs: pageNeeds, isUnconfirmed: isStalePage, serve: page },
    {
      name: schemaCommand,
      runsOn: 'any',
      needs: pageNeeds,
      api: eventsCommand,
      isUnconfirmed: () => true,
      serve: schema,
    },
    // A session reveals nothing. Each page request in it is authorized as if it had come alone.
    { name: subscriptionsCommand, runsOn: 'any', needs: () => [], serve: session },
    {
      name: consumerReadCommand,
      runsOn: 'any',
      needs: surveyNeeds,
      serve: ({ input }, _, { pageBytes }) => survey.serve(input, pageBytes),
    },
    { name: purgeCommand, runsOn: 'leader', needs: purgeNeeds, serve: ({ input }) => purges.answer(input) },
    { name: historyCommand, runsOn: 'leader', needs: nodesOnly, serve: ({ input }) => history.answer(input) },
    { name: consumerCommand, runsOn: 'leader', needs: consumerNeeds, screen },
    { name: consumersCommand, runsOn: 'leader', needs: consumerNeeds, screen },
    { name: announceCommand, runsOn: 'leader', needs: nodesOnly },
    { name: endCommand, runsOn: 'leader', needs: nodesOnly },
    { name: idCommand, runsOn: 'leader', needs: nodesOnly },
    { name: importCommand, runsOn: 'leader', needs: nodesOnly },
    { name: lineageCommand, runsOn: 'leader', needs: nodesOnly },
    { name: migrateCommand, runsOn: 'leader', needs: nodesOnly },
  ]
  if (inspector !== undefined)
    requests.push({
      name: inspectCommand,
      runsOn: 'any',
      needs: inspectionNeeds,
      serve: ({ input }, _, room) => inspector.serve(input, room),
    })
  return new Map(requests.map((request) => [request.name, request]))
}
