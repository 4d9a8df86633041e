import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { freeAddress } from '@quorate/base/testing'
import { childNodeOptions, guideProject, launch, terminate, until } from '@quorate/testkit'
import t from 'tap'

const guide = readFileSync(join(import.meta.dirname, '..', 'docs', 'event-sourcing.md'), 'utf8')

t.test("the guide's service runs on three processes, and on two", async (t) => {
  using project = guideProject(guide)
  const cwd = project.directory
  let program = /^```ts processes\n(.*?)^```$/ms.exec(guide)![1]!
  for (const fixed of program.match(/127\.0\.0\.1:\d+/g)!)
    program = program.replace(fixed, await freeAddress())
  writeFileSync(join(cwd, 'service.mts'), program)
  const start = (id: number) => {
    const child = launch([process.execPath, 'service.mts', String(id)], {
      cwd,
      env: { ...process.env, NODE_OPTIONS: childNodeOptions },
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    const lines = createInterface(child.stdout!)[Symbol.asyncIterator]()
    const type = async (line: string): Promise<string> => {
      child.stdin!.write(`${line}\n`)
      const { done, value } = await lines.next()
      if (done) throw new Error(`process ${id} ended`)
      return value
    }
    return { type, [Symbol.asyncDispose]: () => terminate(child) }
  }
  await using one = start(1)
  await using two = start(2)
  await using three = start(3)
  const welcomed = (...names: string[]) => JSON.stringify(names.map((name) => ({ name, isWelcomed: true })))

  t.equal(await one.type('join ann'), 'joined')
  t.equal(await two.type('join bob'), 'joined')
  t.equal(await three.type('join ann'), 'taken')
  await until(async () => (await three.type('list')) === welcomed('ann', 'bob'))

  t.equal(await two.type('forget ann'), 'forgotten')
  for (const service of [one, two, three]) t.equal(await service.type('list'), welcomed('bob'))

  await one[Symbol.asyncDispose]()
  t.equal(await three.type('join ann'), 'joined')
  t.match(await two.type('list'), '"ann"')
})
