import type { Batch } from '@quorate/base'
import t from 'tap'
import type { Command } from '../src/commands.ts'
import { KeyValueMap } from '../src/key-value-map.ts'

/** A map that was given `commands`, from offset 0 on. */
function mapAfter(...commands: readonly Command[]): KeyValueMap {
  const map = new KeyValueMap()
  map.apply(commands.map(batch))
  return map
}

function batch(command: Command, baseOffset: number): Batch {
  const payload = Buffer.from(JSON.stringify(command))
  return { baseOffset, count: 1, epoch: 1, timestampMs: 0, attributes: 0, payload }
}

/** `bytes` a few at a time, so that lines and characters are cut anywhere. */
async function* inPieces(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < bytes.length; from += 3) yield bytes.subarray(from, from + 3)
}

t.test('a snapshot brings the entries to another map as they were when it was asked for', async (t) => {
  const map = mapAfter(
    { key: 'a', value: 'line\nbreak' },
    { key: 'b', value: 'grün' },
    { key: 'c', value: '' },
  )
  const snapshot = map.snapshot() as Generator<Uint8Array, void>
  const first = snapshot.next().value!
  map.apply([batch({ key: 'a' }, 3), batch({ key: 'b', value: 'later' }, 4)])
  const other = mapAfter({ key: 'old', value: 'gone' })
  await other.load(inPieces(Buffer.concat([first, ...snapshot])))
  t.same(
    ['a', 'b', 'c', 'old'].map((key) => other.get(key)),
    [['line\nbreak', 0], ['grün', 1], ['', 2], undefined],
  )
})

t.test('a snapshot that turns out to be damaged changes nothing', async (t) => {
  const map = mapAfter({ key: 'a', value: 'kept' })
  async function* damaged(): AsyncGenerator<Uint8Array> {
    yield* mapAfter({ key: 'a', value: 'wrong' }).snapshot()
    throw new Error('damaged')
  }
  await t.rejects(map.load(damaged()), /damaged/)
  t.same(map.get('a'), ['kept', 0])
})
