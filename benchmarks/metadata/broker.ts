/** A broker in a process of its own. Started with its id, its directory, and where the controllers are; says when it serves. */
import { metadataFetchIntervalMs, openBroker } from '@quorate/broker'
import { openStore } from '@quorate/store'
import { controller } from './cluster.ts'

const [id, path, controllers] = [Number(process.argv[2]), process.argv[3] ?? '', process.argv[4] ?? '']
const peers = Object.fromEntries(
  (JSON.parse(controllers) as string[]).map((peer, index) => [index + 1, peer]),
)
// As `quorate` opens it.
const store = await openStore(controller, { path, peers, observerFetchIntervalMs: metadataFetchIntervalMs })
await store.attempt.beginCluster({ clusterId: 'benchmark' })
const endPoints = [{ name: 'PLAINTEXT', host: 'localhost', port: 9_092 }]
const broker = await openBroker({ store, id, endPoints, logDirs: [`directory ${id}`] })
await broker.ready()
process.send?.('serves')
