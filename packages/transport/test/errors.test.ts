import t from 'tap'
import { RpcError, TransportError } from '../src/index.ts'

t.test(
  'the TransportError of another copy of the package is one, but no instance of a subclass',
  async (t) => {
    const copy = (await import(new URL('../src/errors.ts?copy', import.meta.url).href)) as {
      TransportError: typeof TransportError
    }
    t.not(copy.TransportError, TransportError)
    class Own extends TransportError {}
    const renamed = Object.assign(new Own('TRANSPORT_REFUSED', ''), { name: 'Own' })
    const values: unknown[] = [
      new copy.TransportError('TRANSPORT_REFUSED', ''),
      new TransportError('TRANSPORT_REFUSED', ''),
      renamed,
      Object.assign(new Error('of another library'), { name: 'TransportError', code: 503 }),
      new RpcError('TRANSPORT_REFUSED', ''),
      null,
    ]
    t.same(
      values.map((value) => value instanceof TransportError),
      [true, true, true, false, false, false],
    )
    t.same(
      values.map((value) => value instanceof Own),
      [false, false, true, false, false, false],
    )
  },
)
