// Checks the history in a directory, reports that, and writes until it is killed: `writer.ts DIRECTORY SEED`.
import { seededRandom } from '@quorate/base/testing'
import { flush, openHistory, projectionError, tune, writeNext, wrongAnswers } from './model.ts'

tune({ hashBits: 6 })
const random = seededRandom(Number(process.argv[3]))
const warnings: string[] = []
process.on('warning', ({ message }) => warnings.push(message))
const store = await openHistory(process.argv[2]!)
const [wrong, error] = [await wrongAnswers(store, random, 15), await projectionError(store)]
process.send!({ offset: store.offset, wrong, error, warnings })
for (;;) {
  await writeNext(store)
  process.send!(store.offset)
  if (random.chance(0.5)) await flush(store)
  if (random.chance(0.1)) await projectionError(store)
}
