import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import t from 'tap'
import { ByteReader } from '../../src/schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { packedCodec, packedExtension } from '../../src/schema/codecs/packed-codec.ts'

const codec = packedCodec('any')

function hexOf(value: unknown): string {
  const out = new ByteWriter()
  codec.write(out, value, false)
  return Buffer.from(new ByteReader().reset(out.written()).extensionData(packedExtension)).toString('hex')
}

function valueOf(hex: string): unknown {
  const out = new ByteWriter()
  out.extension(packedExtension, Buffer.from(hex, 'hex'))
  return structuredClone(codec.read(new ByteReader().reset(out.written())))
}

type Sample = readonly [value: unknown, hex: string]
const text = (length: number, head: string): Sample => ['a'.repeat(length), head + '61'.repeat(length)]
const bytes = (length: number, head: string): Sample => [new Uint8Array(length), head + '00'.repeat(length)]
const array = (length: number, head: string): Sample => [
  Array.from({ length }, () => 1),
  `${head}00${'01'.repeat(length)}`,
]

const samples: readonly Sample[] = [
  [undefined, 'd40000'],
  [null, 'c0'],
  [true, 'c3'],
  [-0, '9103'],
  [63, '3f'],
  [64, '40'],
  [127, '7f'],
  [128, 'cc80'],
  [256, 'cd0100'],
  [65_536, 'ce00010000'],
  [2 ** 32 - 1, 'ceffffffff'],
  [2 ** 32, 'cb41f0000000000000'],
  [-32, 'e0'],
  [-33, 'd0df'],
  [-129, 'd1ff7f'],
  [-32_769, 'd2ffff7fff'],
  [-(2 ** 31), 'd280000000'],
  [-(2 ** 31) - 1, 'cbc1e0000000200000'],
  [0.5, 'cb3fe0000000000000'],
  [Number.NaN, 'cb7ff8000000000000'],
  [Infinity, 'cb7ff0000000000000'],
  [0n, 'd30000000000000000'],
  [2n ** 63n - 1n, 'd37fffffffffffffff'],
  [2n ** 63n, 'cf8000000000000000'],
  [2n ** 64n, 'd84200000000000000010000000000000000'],
  [-(2n ** 63n), 'd38000000000000000'],
  [-(2n ** 63n) - 1n, 'd842ffffffffffffffff7fffffffffffffff'],
  [new Date(-8.64e15), 'c70cff00000000fffff82457de8000'],
  [new Date(-1), 'c70cff3b8b87c0ffffffffffffffff'],
  [new Date(0), 'd6ff00000000'],
  [new Date(1), 'd7ff003d090000000000'],
  [new Date(2 ** 32 * 1000 - 1000), 'd6ffffffffff'],
  [new Date(2 ** 32 * 1000 - 1), 'd7ffee2e1f00ffffffff'],
  [new Date(2 ** 32 * 1000), 'd7ff0000000100000000'],
  [new Date('2199-12-31'), 'd7ff00000001b09cc780'],
  [new Date(2 ** 34 * 1000 - 1), 'd7ffee2e1f03ffffffff'],
  [new Date(2 ** 34 * 1000), 'c70cff000000000000000400000000'],
  [new Date(8.64e15), 'c70cff00000000000007dba8218000'],
  ['', 'a0'],
  ['é€😀', 'a9c3a9e282acf09f9880'],
  [{ a: 1 }, '81a16101'],
  [new Set([1]), '920101'],
  [new Map([[1, 2]]), '93020102'],
  text(31, 'bf'),
  text(32, 'd920'),
  text(255, 'd9ff'),
  text(256, 'da0100'),
  text(65_535, 'daffff'),
  text(65_536, 'db00010000'),
  bytes(255, 'c4ff'),
  bytes(256, 'c50100'),
  bytes(65_536, 'c600010000'),
  array(14, '9f'),
  array(15, 'dc0010'),
  array(65_535, 'dd00010000'),
]

// The state hash covers these bytes. If an update of msgpackr changes one, nodes of two releases diverge.
t.test('the bytes of boundary values are fixed', async (t) => {
  for (const [value, hex] of samples) {
    t.equal(hexOf(value), hex)
    t.ok(isDeepStrictEqual(valueOf(hex), value), hex.slice(0, 40))
  }
})

t.test('the dates that msgpackr 2.1.3 wrote in 12 bytes are still read', async (t) => {
  t.same(valueOf('c70cff000000000000000100000000'), new Date(2 ** 32 * 1000))
  t.same(valueOf('c70cff0000000000000001b09cc780'), new Date('2199-12-31'))
  t.same(valueOf('c70cff3b8b87c000000003ffffffff'), new Date(2 ** 34 * 1000 - 1))
})

t.test('every installation gets the same msgpackr', async (t) => {
  t.match(
    readFileSync(new URL('../../../../pnpm-workspace.yaml', import.meta.url), 'utf8'),
    /^ {2}msgpackr: [\d.]+$/m,
  )
})

t.test('a long string keeps its leading U+FEFF without the native addon', async (t) => {
  const program = `
    import assert from 'node:assert/strict'
    import { z } from 'zod'
    import { stateMachineOf, value } from '../../src/core.ts'
    const machine = stateMachineOf({ v: value(1, z.set(z.unknown()), new Set()) })
    const text = '\\uFEFF'.padEnd(300)
    const items = [text, text.slice(1), '\\uFEFF', { [text]: [text, 1n, -0, null, Uint8Array.of(1)] }]
    assert.deepEqual([...machine.fold(machine.empty, [{ type: 'v', set: new Set(items) }]).v], items)`
  const env = { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] }
  t.doesNotThrow(() =>
    execFileSync(process.execPath, ['--input-type=module', '-e', program], { cwd: import.meta.dirname, env }),
  )
})
