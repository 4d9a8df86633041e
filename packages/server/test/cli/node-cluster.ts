import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { InitProducerId } from '@quorate/kafka-protocol/messages'
import { eventually } from '@quorate/testkit'
import type { Test } from 'tap'
import { partitionsOutput } from '../../src/admin/descriptions.ts'
import { keptLogsOutput } from '../../src/admin/kept-logs/kept-logs.ts'
import { runProgram } from '../../src/cli/program.ts'
import { batchOf, fetchValues, produce } from '../kafka/support/requests.ts'
import { wireClient } from '../kafka/support/wire-client.ts'
import { run } from './quorate.ts'

export const brokers = [11, 12]

/** Nodes of `quorate start` in this process: the given controllers, and brokers 11 and 12. */
export async function openCluster(t: Test, controllers: readonly number[]) {
  const root = t.testdir()
  const ports = new Map<number, readonly [number, number]>()
  for (const id of [...controllers, ...brokers]) ports.set(id, [await freePort(), await freePort()])
  const address = (id: number, listener = 0): string => `127.0.0.1:${ports.get(id)![listener]}`
  const [config, data] = [(id: number) => join(root, `${id}.yaml`), (id: number) => join(root, `data-${id}`)]
  const running = new Map<number, () => Promise<unknown>>()
  const must = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await run(args)
    if (code !== 0) throw new Error(stderr)
    return stdout
  }
  for (const [id, [port, kafkaPort]] of ports) {
    const isBroker = brokers.includes(id)
    const node = {
      nodeId: id,
      clusterId: 'shop',
      roles: [isBroker ? 'broker' : 'controller'],
      dataDirectory: data(id),
      listener: { host: '127.0.0.1', port },
      controllers: controllers.map((voter) => ({ id: voter, address: address(voter) })),
      electionTimeoutMs: 100,
      sessionTimeoutMs: 3_000,
      heartbeatIntervalMs: 250,
      ...(isBroker && { kafka: { listeners: [{ name: 'A', host: '127.0.0.1', port: kafkaPort }] } }),
    }
    await writeFile(config(id), JSON.stringify(node))
    await must('format', '--config', config(id))
  }
  const startOne = (id: number): Promise<void> =>
    new Promise((resolve, reject) => {
      const stopping = new AbortController()
      const terminal = {
        print() {},
        writeLog() {},
        announce: () => resolve(),
        interactive: false,
        signal: stopping.signal,
      }
      const ended = runProgram(['start', '--config', config(id)], terminal, (line) => reject(new Error(line)))
      running.set(id, () => (stopping.abort(), ended))
    })
  const stop = async (...ids: readonly number[]): Promise<void> => {
    for (const id of ids) await running.get(id)?.()
  }
  const bootstrap = ['--bootstrap', address(controllers[0]!)]
  const admin = (...args: string[]): Promise<string> => must(...args, ...bootstrap)
  const partition = async (topic: string) =>
    partitionsOutput.parse(JSON.parse(await admin('describe', 'partitions', topic, '--json')))[0]!
  const leader = async (topic: string) => wireClient(address((await partition(topic)).leader, 1))
  return {
    root,
    config,
    data,
    must,
    admin,
    bootstrap,
    partition,
    stop,
    [Symbol.asyncDispose]: () => stop(...brokers, ...controllers),
    start: (...ids: readonly number[]) => Promise.all(ids.map(startOne)),
    inSync: (topic: string) =>
      eventually(`${topic} is in sync`, async () => (await partition(topic)).isr.length === 2),
    kept: async () => keptLogsOutput.parse(JSON.parse(await admin('kept-logs', 'list', '--json'))),
    /** Gives the brokers new data directories with their old partitions. */
    async renewBrokers(): Promise<void> {
      for (const id of brokers) {
        await rename(data(id), `${data(id)}.old`)
        await must('format', '--join', '--config', config(id))
        await rename(join(`${data(id)}.old`, 'partitions'), join(data(id), 'partitions'))
      }
    },
    /** Writes one record as a new idempotent producer. */
    send: (topic: string, value: string) =>
      eventually(`${value} is acknowledged`, async () => {
        using client = await leader(topic)
        const { producerId, producerEpoch } = await client.request(InitProducerId, {
          transactionalId: null,
          transactionTimeoutMs: 0,
        })
        return (
          (await produce(client, topic, batchOf([value], { producerId, producerEpoch, baseSequence: 0 })))
            .error === 'NONE'
        )
      }),
    async read(topic: string, count: number): Promise<string[]> {
      let values: string[] = []
      await eventually(
        `${topic} has ${count} records`,
        async () => {
          using client = await leader(topic)
          values = (await fetchValues(client, topic)).values
          return values.length >= count
        },
        { timeoutMs: 30_000 },
      )
      return values
    },
  }
}

export type Cluster = Awaited<ReturnType<typeof openCluster>>
