/**
 * Quorate's in-process transport, with latency, faults, partitions, killed processes and traffic inspection.
 *
 * @packageDocumentation
 */
export { memoryNetwork } from './network.ts'
export type { FrameLabel, Inspection, InspectionOptions, SentFrame } from './inspector.ts'
export type { MemoryNetwork, MemoryNetworkOptions } from './network.ts'
export type { Latency, LossMode } from './links.ts'
