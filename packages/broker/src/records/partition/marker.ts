import { encodeBatch, KafkaProtocolError, readRecords } from '@quorate/kafka-protocol'

/** What the control batch that ends a transaction says. */
export interface Marker {
  readonly isCommit: boolean
  readonly coordinatorEpoch: number
}

/** A marker, and the producer whose transaction it ends. */
export interface ProducerMarker extends Marker {
  readonly producerId: number
  readonly producerEpoch: number
}

const Type = { abort: 0, commit: 1 } as const

export function encodeMarker(marker: ProducerMarker, timestamp: number): Buffer {
  const { producerId, producerEpoch } = marker
  // Both start with their version, an int16 of 0.
  const [key, value] = [Buffer.alloc(4), Buffer.alloc(6)]
  key.writeInt16BE(marker.isCommit ? Type.commit : Type.abort, 2)
  value.writeInt32BE(marker.coordinatorEpoch, 2)
  const header = { producerId, producerEpoch, isTransactional: true, isControl: true }
  return encodeBatch([{ key, value, timestamp }], header)
}

/** @throws KafkaProtocolError if the control batch is not a marker */
export function readMarker(batch: Uint8Array): Marker {
  const [record, ...others] = readRecords(batch, { maxDecompressedBytes: 1024 })
  const [key, value] = [Buffer.from(record?.key ?? []), Buffer.from(record?.value ?? [])]
  const type = key.length === 4 && value.length >= 6 && others.length === 0 ? key.readInt16BE(2) : -1
  if (type !== Type.abort && type !== Type.commit)
    throw new KafkaProtocolError('INVALID_RECORD', 'a control batch is not a transaction marker')
  return { isCommit: type === Type.commit, coordinatorEpoch: value.readInt32BE(2) }
}
