import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Cluster, sessionTimeoutMs, shard } from './cluster.ts'
import { MemoryStorage } from './memory-storage.ts'

const labelFile = (cluster: Cluster, id: number) => `${cluster.root}/${id}/shards-label.json`

/** A copy of a server's label and shards. */
export function volumeOf(cluster: Cluster, id: number) {
  const label = readFileSync(labelFile(cluster, id), 'utf8')
  return { label, replicas: structuredClone(cluster.disk(id).replicas) }
}

/** Gives a stopped server another volume, or an empty one. @returns the one that it had */
export function mount(cluster: Cluster, id: number, volume?: ReturnType<typeof volumeOf>) {
  const before = volumeOf(cluster, id)
  const disk = new MemoryStorage()
  for (const [key, stored] of structuredClone(volume?.replicas) ?? []) disk.replicas.set(key, stored)
  cluster.disks.set(id, disk)
  if (volume === undefined) rmSync(labelFile(cluster, id))
  else writeFileSync(labelFile(cluster, id), volume.label)
  return before
}

export async function stopAll(cluster: Cluster, ...ids: number[]) {
  for (const id of ids) await cluster.stop(id)
}

export async function crashAll(cluster: Cluster) {
  await cluster.kill(...cluster.servers.keys())
  await sleep(2 * sessionTimeoutMs)
}

/** The shard's marks, or the message of the refusal. */
export function readOf(cluster: Cluster, partitionId = 0) {
  const read = cluster.connect({ timeoutMs: 3_000 }).read({ ...shard, partitionId }, null)
  return read.then(
    (marks) => marks.join(' '),
    (error: Error) => error.message,
  )
}

export function electUncleanly(cluster: Cluster) {
  return cluster.controller.execute.electLeaders({ election: 'unclean', topicPartitions: null })
}
