import { execFileSync } from 'node:child_process'
import path from 'node:path'
import t from 'tap'

t.test('objects are read and written alike where code must not be made of text', async (t) => {
  const schema = path.join(import.meta.dirname, '..', '..', 'src', 'schema', 'codecs', 'schema.ts')
  const program = `
    import { z } from 'zod'
    import { fieldsCodecOf } from ${JSON.stringify(schema)}
    import { ByteReader } from ${JSON.stringify(path.join(schema, '../../bytes/byte-reader.ts'))}
    import { ByteWriter } from ${JSON.stringify(path.join(schema, '../../bytes/byte-writer.ts'))}
    const fields = { id: z.int(), name: z.string().optional(), tags: z.array(z.string()).default([]), last: z.int().default(0) }
    const codec = fieldsCodecOf({ fields })
    const out = new ByteWriter()
    for (const row of [{ id: 1 }, { id: 2, name: 'b', last: 3 }]) {
      const start = out.length
      const count = codec.write(out, row, true)
      const read = codec.read(new ByteReader().reset(out.bytes, start, out.length), count)
      console.log(count, JSON.stringify(read))
    }
    console.log(Buffer.from(out.written()).toString('hex'))
    try { codec.write(out, { id: 1, tags: [7] }, true) } catch (error) { console.log(error.path, error.message) }`
  const run = (...options: readonly string[]): string =>
    execFileSync(process.execPath, [...options, '--input-type=module-typescript', '-e', program], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
    })
  const usual = run()
  t.match(usual, '1 {"id":1')
  t.equal(run('--disallow-code-generation-from-strings'), usual)
})
