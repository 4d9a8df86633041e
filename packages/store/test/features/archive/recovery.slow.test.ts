// Virtual time.
import { cpSync } from 'node:fs'
import { until } from '@quorate/testkit'
import t from 'tap'
import { setRecoveryMarker } from '../../../src/api/open/recovery-marker.ts'
import { describeArchive, openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { lineageOf, write } from '../../support/archive-copies.ts'
import { archived, archiving, contentsOf } from '../../support/archiving.ts'
import { people } from '../../support/people.ts'

for (const [survivor, lost] of Object.entries({ 'has every write': [], 'lacks a write': ['lost'] }))
  t.test(
    `a recovery during a slow request adds nothing to the old lineage if the node ${survivor}`,
    async (t) => {
      const { open, root, bucket, options, clock, warnings, restored } = archiving(t)
      const path = `${root}/survivor`
      const original = await open()
      await write(original, 'kept').then(() => archived(original))
      cpSync(`${root}/store`, path, { recursive: true })
      await write(original, ...lost).then(() => archived(original))
      const [lineage, before] = [await lineageOf(original), await contentsOf(original)]
      await original.close()
      await setRecoveryMarker(path, true)

      const written = Promise.withResolvers<void>()
      const get = bucket.get.bind(bucket)
      let isReading = false
      bucket.get = (name) => {
        isReading ||= name.startsWith(`heads/${lineage}`)
        return written.promise.then(() => get(name))
      }
      // The archiver ticks in every turn of the event loop, so one tick falls between the replay and the jump of the offset.
      const setTimer = (ms: number, run: () => void) => {
        if (ms !== 1_000 || isReading) return clock.setTimer(ms, run)
        const immediate = setImmediate(run)
        return () => clearImmediate(immediate)
      }
      await using store: Any = await openStore(people, {
        ...options,
        clock: { ...clock, setTimer },
        path,
      } as Any)
      t.ok(isReading, 'the request has begun before the jump')
      await write(store, 'later')
      written.resolve()
      await until(async () => ![lineage, undefined].includes(await lineageOf(store)))
      await archived(store)

      t.strictSame(await restored({ lineage }), before)
      t.strictSame(await restored({ lineage: await lineageOf(store) }), await contentsOf(store))
      t.strictSame(
        (await describeArchive({ bucket })).map(({ gaps }) => gaps),
        [[], []],
      )
      t.notOk(warnings.includes('STORE_ARCHIVE_GAP'))
    },
  )
