/** Node's own pool has slabs of 8 KiB or more, which it shares with short-lived Buffers. One row would keep a whole slab alive. */
const slabBytes = 1_024
const maxSharedBytes = 256
/** As in Node's pool, so that a typed array can view a value. */
const alignment = 8

/** Transferring a slab to a worker would empty the neighbours of a value. Node's pool has the same protection. */
const protect = protectorOf()

let slab = new ArrayBuffer(0)
let usedBytes = 0

/** A copy with its own memory. */
export function ownBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(new Uint8Array(bytes).buffer)
}

/** A copy for a row. Small ones share a slab with their neighbours, because an `ArrayBuffer` costs about 100 bytes of heap. */
export function rowBuffer(bytes: Uint8Array): Buffer {
  const { length } = bytes
  if (length === 0 || length > maxSharedBytes) return ownBuffer(bytes)
  if (usedBytes + length > slab.byteLength) {
    slab = new ArrayBuffer(slabBytes)
    protect?.(slab)
    usedBytes = 0
  }
  const copy = Buffer.from(slab, usedBytes, length)
  copy.set(bytes)
  usedBytes += Math.ceil(length / alignment) * alignment
  return copy
}

/** Undefined in a runtime that lacks the function, or has only a stub that throws. */
function protectorOf(): ((buffer: ArrayBuffer) => void) | undefined {
  try {
    const { markAsUntransferable } = process.getBuiltinModule('node:worker_threads')
    markAsUntransferable(new ArrayBuffer(0))
    return markAsUntransferable
  } catch {
    return undefined
  }
}
