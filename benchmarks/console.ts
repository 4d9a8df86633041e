/**
 * The cost of the console and of a scrape: by the size of the cluster, on the commit rate, and with browsers that stop reading.
 *
 * The records and groups pages are left out. They need brokers with data, and do not depend on the number of partitions.
 */
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { type ClientRequest, get, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { Process } from '@quorate/testkit'
import type { Operations, Task } from './console/node.ts'
import { type Benchmark, median, type Row } from './table.ts'

type Node = Awaited<ReturnType<typeof startNode>>

const consoles = 50
const stalledSeconds = 15

/** The path of each request, given the newest offset. Every one returns a full page at both sizes. */
const requests: Readonly<Record<string, (offset: number) => string>> = {
  scrape: () => '/metrics',
  'cluster page': () => '/api/cluster',
  'topics page': () => '/api/topics?after=topic-5',
  'topic search': () => '/api/topics?search=topic-9',
  'offline filter': () => '/api/topics?filter=offline',
  'under-replicated filter': () => '/api/topics?filter=under-replicated',
  'search with a filter': () => '/api/topics?search=topic-9&filter=under-replicated',
  'partitions page': () => '/api/partitions?topic=topic-999',
  'metadata log page': () => '/api/log',
  'diff of 100 records': (offset) => `/api/diff?from=${offset - 100}&to=${offset}`,
}

export const benchmark: Benchmark = async function* ({ runs, seconds, partitions }) {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, 'node_modules', '.console-'))
  try {
    await using small = await startNode(join(directory, 'small'), partitions / 10)
    {
      await using large = await startNode(join(directory, 'large'), partitions)
      yield* sizeRows(large, small, 20 * runs)
    }
    yield await commitRow(small, 2 * runs, 2 * seconds)
    yield await stalledRow(small)
  } finally {
    await rm(directory, { recursive: true })
  }
}

async function startNode(directory: string, partitions: number) {
  const process = new Process<Operations, Task>(join(import.meta.dirname, 'console', 'node.ts'), directory, {
    task: { path: join(directory, 'data'), partitions },
    execArgv: ['--expose-gc'],
  })
  await process.start()
  return {
    label: `${partitions.toLocaleString('en')} partitions`,
    url: `http://${await process.call('address')}`,
    process,
    [Symbol.asyncDispose]: () => process.kill(),
  }
}

/** The median time of a request, with a new connection. The nodes take turns, and commit between rounds, so nothing is cached. */
async function* sizeRows(large: Node, small: Node, rounds: number): AsyncIterable<Row> {
  const times = new Map(Object.keys(requests).map((name) => [name, [[], []] as number[][]]))
  for (let round = 0; round < rounds; round += 1)
    for (const [at, node] of [large, small].entries()) {
      const offset = await node.process.call('commit', 300)
      for (const [name, pathOf] of Object.entries(requests)) {
        const beganMs = performance.now()
        while ((await fetchText(node.url + pathOf(offset))).includes('"isPending":true'));
        times.get(name)![at]!.push(performance.now() - beganMs)
      }
    }
  for (const [name, [ofLarge = [], ofSmall = []]] of times) {
    const peer = { peer: small.label, peerValue: median(ofSmall) }
    yield {
      row: `${name}, ${large.label}`,
      value: median(ofLarge),
      unit: 'ms',
      ...peer,
      target: 2,
      promise: 'at most',
    }
  }
}

async function fetchText(url: string): Promise<string> {
  const [response] = (await once(get(url, { agent: false }), 'response')) as [IncomingMessage]
  const body = await text(response)
  if (response.statusCode !== 200 || body.includes('"rows":[]')) throw new Error(`${url}: ${body}`)
  return body
}

/** Ten consoles each on the cluster page, the log and a filter, and twenty on searches and topics of their own. */
function mixedPath(n: number): string {
  const paths = [
    'cluster',
    'log',
    'topics?filter=under-replicated',
    `topics?search=topic-${n}`,
    `partitions?topic=topic-${n}`,
  ]
  return paths[n % paths.length]!
}

async function openConsoles(
  node: Node,
  pathOf: (n: number) => string,
  isReading: boolean,
): Promise<Disposable> {
  const open = async (n: number): Promise<ClientRequest> => {
    const request = get(`${node.url}/api/${pathOf(n)}`, {
      agent: false,
      headers: { accept: 'text/event-stream' },
    })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    for await (const chunk of response.iterator({ destroyOnReturn: false })) {
      if (String(chunk).includes('{"error":')) throw new Error(String(chunk))
      if (String(chunk).includes('{"data":')) break
    }
    if (isReading) response.resume()
    return request
  }
  const opened = await Promise.all(Array.from({ length: consoles }, (_, n) => open(n)))
  return { [Symbol.dispose]: () => opened.forEach((request) => request.destroy()) }
}

/** Runs with and without consoles alternate, and so does the order within each pair. */
async function commitRow(node: Node, pairs: number, seconds: number): Promise<Row> {
  const rates: Record<'with' | 'without', number[]> = { with: [], without: [] }
  await node.process.call('load', seconds)
  for (let pair = 0; pair < pairs; pair += 1)
    for (const kind of pair % 2 === 0 ? (['with', 'without'] as const) : (['without', 'with'] as const)) {
      using _ = kind === 'with' ? await openConsoles(node, mixedPath, true) : undefined
      // Lets the node notice the consoles that were closed.
      await sleep(1_100)
      rates[kind].push(await node.process.call('load', seconds))
    }
  const peer = { peer: 'no console', peerValue: median(rates.without) }
  return {
    row: `commits with ${consoles} open consoles`,
    value: median(rates.with),
    unit: 'commits/s',
    ...peer,
    target: 0.95,
  }
}

/** The log page changes in every update, so a node that queued updates would grow by a page a second for each browser. */
async function stalledRow(node: Node): Promise<Row> {
  const before = await node.process.call('memory')
  using _ = await openConsoles(node, () => 'log', false)
  let peak = before
  for (let second = 0; second < stalledSeconds; second += 1) {
    await node.process.call('commit', 1)
    await sleep(1_000)
    if (second % 5 === 4) peak = Math.max(peak, await node.process.call('memory'))
  }
  const value = (peak - before) / consoles / 1_024
  return {
    row: `memory for a browser that has not read for ${stalledSeconds} s`,
    value,
    unit: 'KiB',
    peer: 'budget',
    peerValue: 64,
    target: 1,
    promise: 'at most',
  }
}
