// Three nodes on this machine, until Ctrl-C. With --level, their state is on disk.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findLeader, makeNodes } from './cluster.ts'

const directory = mkdtempSync(join(tmpdir(), 'raft-kv-'))
const nodes = await makeNodes(3, directory, process.argv.includes('--level') ? ['--level'] : [])
await Promise.all(nodes.map((node) => node.start()))
const leader = await findLeader(nodes)
const follower = nodes.find((node) => node !== leader)!

console.log(`Three nodes are running; node ${leader.id} is the leader. Their data is in ${directory} until they stop. Try

  curl -iL -X PUT -d red http://${follower.http}/keys/colour         a follower redirects to the leader
  curl -i http://${follower.http}/keys/colour                        any node serves linearizable reads
  curl -iL -X PUT -d blue -H 'If-None-Match: *' http://${leader.http}/keys/colour
  curl -X POST http://${leader.http}/transfer                        transfers leadership
  curl http://${follower.http}/status

Ctrl-C stops them.`)

process.once('SIGINT', () => {
  void Promise.all(nodes.map((node) => node.kill('SIGTERM'))).then(() =>
    rmSync(directory, { recursive: true }),
  )
})
