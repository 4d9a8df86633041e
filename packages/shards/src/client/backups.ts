import { type Chunks, type Piece, PieceReader, SnapshotDecoder } from '../format/snapshot-stream.ts'
import { endExportApi, exportApi, importApi } from '../protocol/client-apis.ts'
import { Pace } from '../protocol/pace.ts'
import type { CallPorts, Calls } from './calls.ts'
import type { Route, ShardName } from './routes.ts'
import { uniqueId } from './unique-id.ts'

export interface BackupPorts extends CallPorts {
  readonly calls: Calls
  readonly pieceBytes: number
}

export async function* exportShard(
  name: ShardName,
  signal: AbortSignal | undefined,
  { calls, connections, clock, logger, pieceBytes }: BackupPorts,
): AsyncGenerator<Uint8Array> {
  const stream = uniqueId()
  const pace = new Pace(clock, pieceBytes)
  // A backup that is damaged must fail now, and not when it is needed.
  const decoder = new SnapshotDecoder()
  let route: Route | undefined
  let piece: Piece | undefined
  try {
    for (let index = 0; piece?.isLast !== true; index++) {
      piece = await pace.next(async (maxBytes) => {
        const sent = await calls.send(
          name,
          exportApi,
          { stream, index, maxBytes },
          { isRepeatable: true, route, signal },
        )
        route = sent.route
        pace.excuse(sent.response.waitedMs)
        return sent.response
      })
      decoder.push(piece)
      if (piece.bytes.length > 0) yield piece.bytes
    }
  } finally {
    // The server also keeps the last piece, for a repetition.
    if (route !== undefined) {
      const { address, shard } = route
      const end = async (): Promise<unknown> =>
        connections.to(address).request(endExportApi, { ...shard, stream })
      end().catch((err: unknown) =>
        logger.debug({ err }, 'cannot end an export, which expires after a minute'),
      )
    }
  }
}

export async function importShard(
  name: ShardName,
  source: Chunks | Uint8Array,
  signal: AbortSignal | undefined,
  { calls, clock, pieceBytes }: BackupPorts,
): Promise<void> {
  const stream = uniqueId()
  const pace = new Pace(clock, pieceBytes)
  const reader = new PieceReader(bytesOf(source instanceof Uint8Array ? [source] : source))
  try {
    for (let index = 0, isLast = false; !isLast; index++) {
      const sent = await pace.next(async (maxBytes) => {
        const piece = await reader.read(maxBytes)
        const { response } = await calls.send(
          name,
          importApi,
          { stream, index, ...piece },
          { isRepeatable: !piece.isLast, signal },
        )
        pace.excuse(response.waitedMs)
        return piece
      })
      isLast = sent.isLast
    }
  } finally {
    await reader.close()
  }
}

async function* bytesOf(source: Chunks): AsyncGenerator<Uint8Array> {
  for await (const bytes of source) {
    if (!(bytes instanceof Uint8Array))
      throw new TypeError('import: the source must be bytes, or a stream of them without an encoding')
    yield bytes
  }
}
