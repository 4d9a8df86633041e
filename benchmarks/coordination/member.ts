/** One instance of a service in a process of its own, with its log on disk and fsync on. Started with its id and directory. */
import { type Cluster, coordination, joinCluster } from '@quorate/coordination'
import { openStore } from '@quorate/store'
import { closedLoop } from '../quorum/closed-loop.ts'
import { freeAddresses } from '../quorum/go-peer.ts'
import { report, type Command, type Load } from '../quorum/protocol.ts'

const [id, path] = [Number(process.argv[2]), process.argv[3] ?? '']
let cluster: Cluster | undefined
const [address = ''] = await freeAddresses(1)
report({ type: 'listening', address })

process.on('message', (command: Command) => {
  if (command.type === 'start') void start(command.addresses)
  if (command.type === 'load') void load(command).then(report)
  if (command.type === 'stop') void cluster?.close().then(() => process.exit())
})

async function start(addresses: readonly string[]): Promise<void> {
  const peers = Object.fromEntries(addresses.map((peer, index) => [index + 1, peer]))
  const store = await openStore(coordination, { path, id, peers })
  cluster = await joinCluster({ store })
  const members = await store.members.list()
  if (members.some((member) => member.id === id && member.isLeader)) report({ type: 'leading' })
}

/** Takes locks and gives them back. A caller takes one that no other one of this process wants, if there are enough. */
function load({ names = 1, awaitRelease = true, ...command }: Load): ReturnType<typeof closedLoop> {
  const free = Array.from({ length: names }, (_, name) => `lock ${name}`)
  return closedLoop(command, async () => {
    const name = free.shift() ?? 'lock 0'
    await cluster?.lock(name, () => undefined, { awaitRelease })
    if (names > 1) free.push(name)
    else free[0] = name
  })
}
