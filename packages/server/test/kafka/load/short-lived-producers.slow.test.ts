// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { batchFor, start } from '../support/limited-cluster.ts'
import { produce } from '../support/requests.ts'

async function withJobs(t: Test) {
  const { connect } = await start(t)
  return {
    connect,
    /** Sends requests of these seconds of the quota, and closes at the last response or after `timeoutMs`. */
    job: async (sizes: readonly number[], timeoutMs?: number): Promise<void> => {
      using client = await connect()
      const sent = Promise.all(sizes.map((seconds) => produce(client, 't', batchFor(seconds))))
      await (timeoutMs === undefined ? sent : Promise.race([sent, sleep(timeoutMs)]))
    },
    /** The throttle time of a new producer, in seconds. */
    throttleAfter: async (pauseMs: number): Promise<number> => {
      await sleep(pauseMs)
      return Math.round((await produce(await connect(), 't', batchFor(0.1))).throttleTimeMs / 1_000)
    },
  }
}

for (const [name, sizes, timeoutMs] of [
  ['one request', [20], undefined],
  ['two requests, and give up early', [20, 20], 6_000],
] as const)
  t.test(`the debt does not grow with the number of jobs that send ${name}`, async (t) => {
    const { job, throttleAfter } = await withJobs(t)
    for (let round = 0; round < 5; round++) await Promise.all([1, 2, 3].map(() => job(sizes, timeoutMs)))
    t.equal(await throttleAfter(20_000), 0)
  })

t.test('jobs that leave their connections open stack up at most 300 s of debt', async (t) => {
  const { connect, throttleAfter } = await withJobs(t)
  await Promise.all(Array.from({ length: 20 }, async () => produce(await connect(), 't', batchFor(50))))
  t.equal(await throttleAfter(0), 300 - 110 - 5, 'less the overdraft and the first hold')
})

t.test('jobs that wait for their turns leave at most 110 s of debt', async (t) => {
  const { job, throttleAfter } = await withJobs(t)
  await Promise.all(Array.from({ length: 20 }, () => job([1, 20])))
  t.equal(await throttleAfter(110_000), 0)
})

for (const sizes of [[1], [3, 3], [2, 2, 2]])
  t.test(`jobs that the broker can hold pay for all of their bytes: ${sizes.join()}`, async (t) => {
    const { job, throttleAfter } = await withJobs(t)
    const beganMs = performance.now()
    await Promise.all(
      [1, 2, 3].map(async () => {
        for (let round = 0; round < (sizes.length === 1 ? 18 : 3); round++) await job(sizes)
      }),
    )
    const seconds = (await throttleAfter(100)) + (performance.now() - beganMs) / 1_000
    t.ok(seconds > 43, `54 s of the quota, with a burst of 10 s, took ${seconds} s`)
  })

t.test('a connection that closes cancels neither the debt of others nor what it has paid', async (t) => {
  const { job, connect, throttleAfter } = await withJobs(t)
  const lasting = await connect()
  const obedient = await connect()
  await produce(lasting, 't', batchFor(25))
  await sleep((await produce(obedient, 't', batchFor(10))).throttleTimeMs)
  await produce(lasting, 't', batchFor(60))
  obedient[Symbol.dispose]()
  await job([20])
  t.equal(await throttleAfter(100), 50)
})
