import { type Controller, controller } from '@quorate/controller'
import { type Image, openStopped } from '@quorate/store'
import { followCluster } from '../../client/follow-cluster.ts'
import { ServerError } from '../../errors.ts'
import { connectControllers } from '../controllers.ts'
import { storePathOf } from '../dump.ts'

/** Where metadata comes from: one of the two. */
export interface ImageSource {
  /** `host:port,...` of a running cluster. */
  readonly bootstrap?: string
  /** The file with the client settings. */
  readonly commandConfig?: string
  /** Data directory of a stopped node; it goes before a cluster. */
  readonly path?: string
}

/** Metadata to look at. */
export interface OpenedImage extends AsyncDisposable {
  /** The newest there is. */
  readonly current: () => Image<Controller>
}

/**
 * Opens the metadata of a stopped node, or follows those of a running cluster.
 *
 * @throws USAGE: neither is named; what `openStopped` and `followCluster` throw
 */
export async function openImage(
  { bootstrap, path, ...how }: ImageSource,
  signal: AbortSignal,
): Promise<OpenedImage> {
  if (path !== undefined) {
    await using stopped = await openStopped(controller, { path: await storePathOf(path) })
    const { image } = await stopped.image()
    return { current: () => image, [Symbol.asyncDispose]: () => Promise.resolve() }
  }
  if (bootstrap === undefined)
    throw new ServerError(
      'USAGE',
      'no cluster or directory was given',
      'Pass --bootstrap host:port, or --path with a data directory',
    )
  await using client = await connectControllers({ bootstrap, ...how })
  const store = await followCluster(client, signal)
  return { current: () => store.image, [Symbol.asyncDispose]: () => store.close() }
}
