import { once } from 'node:events'
import { chmod, rm } from 'node:fs/promises'
import { createServer } from 'node:net'
import { freePort } from '@quorate/base/testing'
import { quorate, type Run } from '../cli/quorate.ts'
import { changeVoters, type Cluster, described } from './cluster.ts'
import type { Home, HomeOptions } from './home.ts'

/** What is said about a mistake, and where. */
export interface Said {
  /** By the node that was set up wrongly: in its log, or as the error that it ends with. */
  readonly node?: string
  /** In the log of another controller. */
  readonly others?: string
  /** By `quorate describe quorum`. */
  readonly describe?: string
}

/** Something that is done wrongly, by the name that it has on the page. */
export type Mistakes = Readonly<Record<string, (cluster: Cluster) => Promise<Said>>>

/** Mistakes with one of the three controllers, each mended before the next is made. */
export const mistakesWithNodeThree: Mistakes = {
  'The addresses of two controllers are swapped in the config of a third': async (cluster) => {
    const { 1: one, 2: two, 3: three } = cluster.ports
    const node = await restartThree(cluster, { controllers: { 1: two, 2: one, 3: three } })
    return { node: await logged(node, /ignored.*should be/) }
  },
  'The config of a controller omits another controller': async (cluster) => {
    const { 1: one, 3: three } = cluster.ports
    const node = await restartThree(cluster, { controllers: { 1: one, 3: three } })
    return { node: await logged(node, /is configured with/) }
  },
  'The config of a controller lists a node that is not a voter': async (cluster) => {
    const node = await restartThree(cluster, { controllers: { ...cluster.ports, 4: cluster.ports[1] } })
    return { node: await logged(node, /is configured with/) }
  },
  'A controller was removed from the voters, and is started again': async (cluster) => {
    const node = await restartThree(cluster, { controllers: cluster.ports })
    await node.ready
    await changeVoters(cluster, 2, ['remove-voter', '3'])
    const again = await restartThree(cluster, {})
    const said = {
      node: await logged(again, /does not vote: the voters/),
      describe: await described(cluster.ports, /voters: 2, none/),
    }
    await changeVoters(cluster, 3, ['add-voter', '3', `127.0.0.1:${cluster.ports[3]}`])
    return said
  },
  'A lost disk is replaced, and formatted without --join': async (cluster) => {
    await cluster.runs[3].kill()
    await rm(cluster.homes[3].data, { recursive: true })
    await cluster.homes[3].format()
    const node = await restartThree(cluster, {})
    return {
      node: await logged(node, /does not vote: voter/),
      describe: await described(cluster.ports, /2 of 3 responding/),
    }
  },
}

/** Mistakes with nodes that are started beside the three controllers. */
export const mistakesWithOthers: Mistakes = {
  'A node was formatted for another cluster': async (cluster) => {
    const node = await startBeside(cluster, 'stranger', { id: 3, clusterId: 'test' })
    return {
      node: await logged(node, /belongs to another cluster than/),
      others: await loggedByOthers(cluster, /cluster test/),
    }
  },
  'A second controller has the ID of a follower': async (cluster) => {
    await startBeside(cluster, 'namesake', { id: 2 })
    return { others: await loggedByOthers(cluster, /two nodes/) }
  },
  'A second controller has the ID of the leader': async (cluster) => {
    const node = await startBeside(cluster, 'namesake too', { id: 1 })
    return { node: await logged(node, /follows another node with id 1/) }
  },
  'The bootstrap voters disagree: one lists only itself, the others list three': async (cluster) => {
    const [one, two, three] = [await freePort(), await freePort(), await freePort()]
    const all = { 1: one, 2: two, 3: three }
    const start = (id: 1 | 2 | 3, controllers: Readonly<Record<number, number>>): Promise<Run> =>
      startBeside(cluster, `first ${id}`, { id, port: all[id], controllers })
    const alone = await start(1, { 1: one })
    await alone.ready
    const node = await start(2, all)
    return { node: await logged(node, /does not vote/), describe: await described(all, /voters: 1, none/) }
  },
  'The addresses of the controllers are wrong': async (cluster) => {
    const nowhere = { 1: 1, 2: 2, 3: 3 }
    const node = await startBeside(cluster, 'lost', { id: 5, role: 'broker', controllers: nowhere })
    return { node: await logged(node, /no process listens/) }
  },
  'A second broker has the ID of a running broker': async (cluster) => {
    const first = await startBeside(cluster, 'broker', { id: 6, role: 'broker' })
    await first.ready
    const second = await startBeside(cluster, 'broker too', { id: 6, role: 'broker' })
    return { node: await logged(second, /DUPLICATE/) }
  },
  'A node uses TLS, and the others do not': async (cluster) => {
    const tls = await cluster.tls('node-7')
    const node = await startBeside(cluster, 'encrypted', { id: 7, role: 'broker', more: tls })
    return {
      node: await logged(node, /does not speak TLS/),
      others: await loggedByOthers(cluster, /uses a secret or TLS/),
    }
  },
  'A node has a secret, and the others do not': async (cluster) => {
    const more = `secret: ${'a1'.repeat(32)}\n`
    const node = await startBeside(cluster, 'secretive', { id: 10, role: 'broker', more })
    return { node: await logged(node, /same QUORATE_SECRET/) }
  },
  'A certificate has expired, or the clock of a machine is wrong': async (cluster) => {
    const port = await freePort()
    const controllers = { 8: port }
    const good = await cluster.tls('node-8')
    const other = await startBeside(cluster, 'secure', { id: 8, port, controllers, more: good })
    await other.ready
    const expired = await cluster.tls('node-9', new Date(Date.now() - 1_000))
    const node = await startBeside(cluster, 'expired', { id: 9, role: 'broker', controllers, more: expired })
    return {
      node: await logged(node, /another certificate/),
      others: await logged(other, /CERT_HAS_EXPIRED/),
    }
  },
}

/** Mistakes that a node ends with at once. */
export const mistakesAtStart: Mistakes = {
  'The port is in use': async (cluster) => {
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as { readonly port: number }
    const home = await cluster.home('occupied', { id: 8, role: 'broker', port })
    await home.format()
    const said = await endOf(home)
    server.close()
    return said
  },
  'A key of the config file is misspelt': async (cluster) =>
    endOf(await cluster.home('misspelt', { id: 8, role: 'broker', more: 'electionTimeout: 5\n' })),
  'The data directory was never formatted, or its disk is not mounted': async (cluster) =>
    endOf(await cluster.home('empty', { id: 8, role: 'broker' })),
  'The data directory belongs to another node': async (cluster) => {
    const home = await cluster.home('other', { id: 8, role: 'broker' })
    await home.format()
    home.configure({ id: 9 })
    return endOf(home)
  },
  'The user that runs the node cannot write to the data directory': async (cluster) => {
    const home = await cluster.home('read-only', { id: 8, role: 'broker' })
    await home.format()
    await chmod(home.data, 0o555)
    // Root may write anywhere.
    return endOf(home, process.getuid?.() === 0 ? { uid: 65_534 } : {})
  },
  'The same node is started twice': (cluster) => endOf(cluster.homes[1]),
}

/** Stops node 3, and starts it with something changed in its file. */
async function restartThree(cluster: Cluster, changed: Partial<HomeOptions>): Promise<Run> {
  await cluster.runs[3].kill()
  cluster.homes[3].configure(changed)
  return (cluster.runs[3] = cluster.start(cluster.homes[3]))
}

async function startBeside(
  cluster: Cluster,
  name: string,
  options: Parameters<Cluster['home']>[1],
): Promise<Run> {
  const home = await cluster.home(name, options)
  await home.format()
  return cluster.start(home)
}

/** What a node ends with that does not start. */
async function endOf({ config }: Home, options: Parameters<typeof quorate>[1] = {}): Promise<Said> {
  const { stderr } = await quorate(['start', '--config', config], options)
  return { node: stderr.trimEnd() }
}

/** Resolves with the first thing that a node's log says in which `pattern` is found. */
async function logged(node: Run, pattern: RegExp): Promise<string> {
  return sayingOf(await node.line((line) => pattern.test(sayingOf(line, pattern))), pattern)
}

/** What a line of a node's log says, without what is the same in every line. */
function sayingOf(text: string, pattern: RegExp): string {
  if (!text.startsWith('{')) return text
  const { msg, err, others, authorizationError } = JSON.parse(text) as {
    readonly msg: string
    readonly err?: { readonly message: string }
    /** What came of asking each of the other nodes. */
    readonly others?: Readonly<Record<string, string>>
    /** What is wrong with a certificate. */
    readonly authorizationError?: string
  }
  // The others say something else while one of them is restarted.
  const outcome = Object.values(others ?? {}).find((each) => pattern.test(each))
  const more = authorizationError ?? err?.message ?? outcome
  return more === undefined ? msg : `${msg}: ${more}`
}

function loggedByOthers({ runs }: Cluster, pattern: RegExp): Promise<string> {
  return Promise.any(Object.values(runs).map((node) => logged(node, pattern)))
}
