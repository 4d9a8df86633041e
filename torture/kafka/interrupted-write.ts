/**
 * Loaded into a broker with `--import`. Once the file that INTERRUPT_FLAG names exists, the next group of the journal is written in
 * part and never completes. The flag holds `header` or `data`: where the write ends. The whole group is saved beside it.
 */
import fs from 'node:fs'

const flag = process.env['INTERRUPT_FLAG']!
const { writev } = fs

Object.assign(fs, {
  writev(fd: number, pieces: readonly Buffer[], position: number, done: Parameters<typeof writev>[3]): void {
    const [marker, header, data] = pieces
    const isGroup = pieces.length === 3 && marker!.length === 8 && data!.length > 0
    if (!isGroup || !fs.existsSync(flag)) return writev(fd, pieces, position, done)
    const group = Buffer.concat(pieces)
    const isInHeader = fs.readFileSync(flag, 'utf8') === 'header'
    const bytes = isInHeader
      ? marker!.length + (header!.length >> 1)
      : group.length - Math.ceil(data!.length / 2)
    fs.writeSync(fd, group, 0, bytes, position)
    fs.writeFileSync(`${flag}.group`, group)
  },
})
// `promisify` names the results of `writev` by a hidden property.
for (const symbol of Object.getOwnPropertySymbols(writev))
  Object.defineProperty(fs.writev, symbol, Object.getOwnPropertyDescriptor(writev, symbol)!)
