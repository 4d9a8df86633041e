import t from 'tap'
import { runCoordinator } from '../src/node-cron/index.ts'
import { openService } from './support/service.ts'

const key = (minute: number): string => `report: nightly:${new Date(minute * 60_000).toISOString()}`

t.test("each run is one instance's, however often and late it is asked for", async (t) => {
  await using service = await openService()
  const instances = [await service.join(), await service.join(), await service.join()].map(runCoordinator)
  const ask = async (minute: number): Promise<number> => {
    const answers = await Promise.all(instances.map((instance) => instance.shouldRun(key(minute), 1_000)))
    return answers.filter(Boolean).length
  }
  for (let minute = 100; minute < 140; minute += 1) t.equal(await ask(minute), 1)
  for (const minute of [139, 130, 120, 101, 100, 7]) t.equal(await ask(minute), 0, `${minute} had its time`)
})

t.test('a claim without a response is refused after its timeout', async (t) => {
  await using service = await openService()
  const instance = await service.join()
  instance.isCutOff = true
  await t.rejects(service.clock.settle(runCoordinator(instance).shouldRun(key(1), 500)), {
    code: 'STORE_NO_LEADER',
  })
  await t.rejects(runCoordinator(instance).shouldRun('no time', 500), { code: 'COORDINATION_NAME_INVALID' })
})
