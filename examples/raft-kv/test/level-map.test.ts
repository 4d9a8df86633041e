import { join } from 'node:path'
import { stateMachineConformance } from '@quorate/raft/conformance'
import t, { type Test } from 'tap'
import { type Command, resultAt } from '../src/commands.ts'
import { LevelMap } from '../src/level-map.ts'

const directory = t.testdir()
let count = 0

async function open(t: Test, name = String((count += 1)), isUsable = true) {
  const map = new LevelMap({
    path: join(directory, name),
    resumePoint: () => 'point',
    report: () => undefined,
  })
  t.teardown(() => map.close())
  return { map, point: await map.resume(async () => isUsable) }
}

const payloadOf = (command: Command) => Buffer.from(JSON.stringify(command))
const increment = (baseOffset: number) => ({
  baseOffset,
  count: 1,
  epoch: 1,
  timestampMs: 0,
  attributes: 0,
  payload: payloadOf({ key: 'a', increments: true }),
})

t.test('it is a state machine', async (t) => {
  const commands: Command[] = [
    { key: 'a', value: 'grün' },
    { key: 'b', increments: true },
    { key: 'b', increments: true },
    { key: 'a' },
  ]
  const tests: Promise<unknown>[] = []
  await stateMachineConformance({
    test: (name, run) => tests.push(t.test(name, run)),
    async create() {
      const { map } = await open(t)
      return { stateMachine: map, state: () => Promise.all([map.get('a'), map.get('b'), resultAt(map, 2)]) }
    },
    proposals: commands.map((command) => ({ payload: payloadOf(command) })),
  })
  await Promise.all(tests)
})

t.test('it resumes from a usable point, and otherwise starts empty', async (t) => {
  const first = await open(t, 'resumed')
  await first.map.apply([increment(0)])
  await first.map.close()
  const second = await open(t, 'resumed')
  t.strictSame([second.point, await second.map.get('a')], ['point', ['1', 0]])
  await second.map.close()
  const third = await open(t, 'resumed', false)
  t.strictSame([third.point, await third.map.get('a')], [undefined, undefined])
})

t.test('a snapshot that turns out to be damaged changes nothing', async (t) => {
  const { map } = await open(t)
  await map.apply([increment(0)])
  async function* damaged() {
    yield Buffer.from('["a",["wrong",5]]\n')
    throw new Error('damaged')
  }
  await t.rejects(map.load(damaged()), /damaged/)
  t.strictSame(await map.get('a'), ['1', 0])
})

t.test('a result that a later one has replaced is not mistaken for another', async (t) => {
  const { map } = await open(t)
  await map.apply([increment(1), increment(100_001)])
  t.strictSame([await resultAt(map, 1), await resultAt(map, 100_001)], [undefined, { value: '2' }])
})
