import { event, table } from '@quorate/store/core'
import type { Row } from '@quorate/store'
import { z } from 'zod'

/** A node's address for one listener. With the port -1, `host` is the whole address. */
export const endPoint = z.object({
  name: z.string(),
  host: z.string(),
  port: z.int(),
  securityProtocol: z.int(),
})

/** The range of a feature's levels that a node supports. */
export const supportedFeature = z.object({
  name: z.string(),
  minSupportedVersion: z.int(),
  maxSupportedVersion: z.int(),
})

/** A broker's registration: `BrokerRecord`, which is KRaft's RegisterBrokerRecord. */
export const brokers = table(
  0,
  {
    brokerId: z.int(),
    /** The offset of this process's first registration. */
    brokerEpoch: z.int(),
    /** The offset of the latest registration. The broker must reach it before it is unfenced. */
    registeredAt: z.int(),
    /** Unique for each start of the broker's process. */
    incarnationId: z.string(),
    endPoints: z.array(endPoint),
    features: z.array(supportedFeature),
    rack: z.string().nullable(),
    /** The ids of its online log directories. */
    logDirs: z.array(z.string()),
    /** A fenced broker leads no partition and cannot join an ISR. */
    fenced: z.boolean(),
    /** The broker is shutting down. Only a new registration clears this. */
    inControlledShutdown: z.boolean(),
  },
  { key: 'brokerId' },
)
/** A broker's current registration. */
export type Broker = Row<typeof brokers.fields>

/** KRaft's BrokerRegistrationChangeRecord. Absent fields keep their values. */
export const BrokerRegistrationChange = event(17, {
  brokerId: z.int(),
  brokerEpoch: z.int(),
  fenced: z.boolean().optional(),
  inControlledShutdown: z.boolean().optional(),
  logDirs: z.array(z.string()).optional(),
}).changes({ brokers }, (tx, { brokerId, fenced, inControlledShutdown, logDirs }) =>
  tx.brokers.patch(brokerId, { fenced, inControlledShutdown, logDirs }),
)

/** KRaft's UnregisterBrokerRecord. */
export const UnregisterBroker = event(1, { brokerId: z.int(), brokerEpoch: z.int() }).changes(
  { brokers },
  (tx, { brokerId }) => tx.brokers.delete(brokerId),
)
