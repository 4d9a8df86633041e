import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'

const cwd = join(import.meta.dirname, '..')
const source = readFileSync(join(cwd, 'index.ts'), 'utf8')

for (const transport of ['memory', 'tcp']) {
  t.test(`every broker publishes its changes over ${transport}`, async (t) => {
    const input = source.replace('= transports.memory()', `= transports.${transport}()`)
    t.match(input, `const transport = transports.${transport}()`)
    const output = execFileSync(process.execPath, ['--input-type=module-typescript'], {
      cwd,
      input,
    })
    const lines = output.toString().trim().split('\n')
    t.same(
      lines.filter((line) => line.startsWith('broker 2')),
      [
        'broker 2 followers: orders-0, ISR 1,2,3',
        'broker 2 isrChanges: orders-0, ISR 1,2',
        'broker 2 leaders: orders-0, ISR 2',
      ],
    )
    t.equal(lines.length, 9)
  })
}

t.ok(source.split('\n').length < 100, 'the example has fewer than 100 lines')
