import { execFileSync } from 'node:child_process'
import t from 'tap'
import { action } from '../src/store/actions.ts'

t.test('a copied command has no control character, and gives the shell the exact name', async (t) => {
  for (const name of ['a\nb\x03', "it's\r\\n$(x)", '\x1b[2Jf', 'ab\u202Ec', '\u009Bé', "it's plain"]) {
    const { command } = action('Pause', 'pause', { key: name }, name)
    t.notMatch(command, /[\p{Cc}\p{Bidi_Control}]/u)
    const printed = execFileSync('bash', ['-c', `quorate() { printf '%s\\0' "$@"; }; ${command}`], {
      encoding: 'utf8',
    })
    t.same(printed.split('\0'), ['pause', name, '--key', name, ''])
  }
})
