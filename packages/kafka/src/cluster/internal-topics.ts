/** The topic that stores groups and their committed offsets. */
export const offsetsTopic = '__consumer_offsets'

/** The topic that stores the state of each transactional id. */
export const transactionsTopic = '__transaction_state'

/** Whether only coordinators may change a topic's records. */
export function isInternal(topic: string): boolean {
  return topic === offsetsTopic || topic === transactionsTopic
}
