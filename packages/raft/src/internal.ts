/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { ControlRecordType } from './core/control-records.ts'
export { checkListed } from './driver/check-listed.ts'
export { describeWait } from './core/election/bootstrap.ts'
export { maxAttachmentBytes } from './attachments.ts'
export { maxNodeId } from './messages.ts'
export { tuningNames } from './options.ts'
export { proposalsIn } from './driver/proposals/proposals-in.ts'
export { readPreamble } from './driver/snapshots/preamble.ts'
