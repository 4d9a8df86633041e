/**
 * The first byte of each message that a store node receives. A byte below 0x80 is the version of a plain bundle of
 * commands. The numbers are part of the wire format and are never reused.
 */
export const messageType = {
  /** A replica reports its state hashes to the leader. */
  audit: 0x81,
  /** Lists or changes the members of the quorum. */
  members: 0x82,
  /** Requests the id and address of the leader. */
  leader: 0x83,
  /** Requests the receiver's local view of the quorum. */
  view: 0x84,
  /** Runs a read-only command on the receiver's image. */
  read: 0x85,
  /** A bundle of commands that a node forwards for another principal. */
  onBehalf: 0x86,
  /** Requests the status of the receiver. */
  status: 0x87,
  /** A node asks another how far it has applied, and whether it is ready. */
  readiness: 0x88,
} as const

/** Whether `message` is a bundle of commands. */
export function isBundle([type = 0]: Uint8Array): boolean {
  return type < 0x80 || type === messageType.onBehalf
}
