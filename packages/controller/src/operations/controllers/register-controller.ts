import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { endPoint, supportedFeature } from '../../state/brokers.ts'
import { cluster } from '../../state/cluster.ts'

/** The first metadata.version with controller registrations. */
const registeredSince = 15

/**
 * Records a controller's addresses and supported features, replacing its previous registration.
 *
 * Refuses with UNSUPPORTED_VERSION if the cluster's metadata.version is too low.
 */
export const registerController = command(
  cluster,
  {
    controllerId: z.int().min(0),
    /** Unique for each start of the controller's process. */
    incarnationId: z.string(),
    listeners: z.array(endPoint).max(100),
    features: z.array(supportedFeature).max(1_000),
  },
  (tx, { listeners, ...controller }) => {
    if ((tx.features.get('metadata.version')?.featureLevel ?? 0) < registeredSince)
      return refuse('UNSUPPORTED_VERSION', {
        message: `controller registration requires metadata.version ${registeredSince} or higher`,
      })
    return tx.controllers.set({ ...controller, endPoints: listeners })
  },
)
