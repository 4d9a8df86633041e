import type { Controller, ControllerImage } from '@quorate/controller'
import type { Change } from '@quorate/store'

/** Whether the controller has missed a heartbeat of `brokerId`, or has a report about it, and may fence it unless one comes now. */
export function isPrompted(brokerId: number, { silences }: Pick<ControllerImage, 'silences'>): boolean {
  return silences.get(brokerId) !== undefined
}

/** Whether a broker is shutting down, and may stop once the heartbeats of all others show that they have read `change`. */
export function isShutdownWaiting({
  rows,
  image,
  reset,
}: Pick<Change<Controller>, 'rows' | 'image' | 'reset'>): boolean {
  if (reset) return false
  const isLeaving = (id: number): boolean => {
    const broker = image.brokers.get(id)
    return broker !== undefined && broker.inControlledShutdown && !broker.fenced
  }
  // The leaderships of a large broker move in several steps, so the end of its sweep counts too.
  return [...rows.brokers, ...rows.sweeps].some(({ key }) => isLeaving(key))
}
