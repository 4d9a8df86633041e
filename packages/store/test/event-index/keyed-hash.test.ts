import t from 'tap'
import { keyedHash } from '../../src/event-index/files/keyed-hash.ts'

t.test('the hash of the bytes 0, 1, 2, ... equals the values that its authors publish', async (t) => {
  const hashes = ['', '\u0100', '\u0100\u0302', '\u0100\u0302\u0504'].map((text) => {
    const units = Uint16Array.from(text, (unit) => unit.charCodeAt(0))
    const bytes = Buffer.alloc(6)
    bytes.writeUIntLE(keyedHash([0x0302_0100, 0x0706_0504], units, 0, units.length), 0, 6)
    return bytes.toString('hex')
  })
  t.same(hashes, ['218d1f59b9b8', '064f39ef7c50', 'd5e78a175be5', 'ce3e91358aa2'])
})
