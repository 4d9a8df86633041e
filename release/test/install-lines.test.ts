import t from 'tap'
import { installLines } from '../install-lines.ts'

const packed = Object.entries({
  base: [],
  raft: ['base'],
  log: ['base', 'level'],
  store: ['raft', 'log'],
}).map(([name, needs]) => ({
  name,
  filename: `${name}.tgz`,
  manifest: {
    name,
    version: '1',
    exports: {},
    dependencies: Object.fromEntries(needs.map((one) => [one, '1'])),
  },
}))

t.test('several packages are installed with what they need, each once', async (t) => {
  const lines = installLines(['raft', 'log', 'raft'], packed).split('\n')
  t.equal(lines[1], 'npm install raft.tgz log.tgz base.tgz')
  t.equal(lines.at(-1), 'pnpm add raft.tgz log.tgz')
})
