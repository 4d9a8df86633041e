import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect, promisify } from 'node:util'
import { silentLogger } from '@quorate/base'
import { bucketConformance } from '@quorate/store/conformance'
import { findSeaweedFs, notInstalled, startSeaweedFs } from '@quorate/testkit/seaweedfs'
import t from 'tap'
import { archivesThroughFailover } from '../../store/test/programs/archive.ts'
import { places } from '../../store/test/programs/everywhere.ts'
import { s3Bucket } from '../src/index.ts'

if (findSeaweedFs() === undefined) t.plan(0, notInstalled)
else {
  const server = await startSeaweedFs()
  t.teardown(() => server[Symbol.asyncDispose]())
  const { url, credentials } = server
  let count = 0
  const create = () => s3Bucket({ url, credentials, folder: `Shop.test/${++count}`, logger: silentLogger })
  bucketConformance({ test: (name, run) => t.test(name, (t) => t.resolves(run())), create })
  archivesThroughFailover(places[1]!, create)

  t.test('wrong credentials and a missing bucket are errors, which show no secret', async (t) => {
    for (const [wrong, code] of [
      [{ credentials: { ...credentials, secretAccessKey: 'test-wrong-key' } }, 'SignatureDoesNotMatch'],
      [{ credentials: { ...credentials, accessKeyId: 'test-wrong-key' } }, 'InvalidAccessKeyId'],
      [{ url: `${url}-missing` }, 'NoSuchBucket'],
    ] as const) {
      const error = await s3Bucket({ url, credentials, ...wrong })
        .get('heads/a/latest')
        .catch((cause: unknown) => cause)
      t.match(error, { code })
      t.notMatch(inspect(error, { depth: 9 }), /test-\w+-key/)
    }
  })

  t.test('the server accepts the signature of extra headers', async (t) => {
    const headers = { 'x-amz-meta-team': 'shop  floor', 'content-type': 'application/octet-stream' }
    const bucket = s3Bucket({ url, credentials, folder: 'headers', headers })
    await bucket.put('heads/a/latest', Uint8Array.of(1))
    t.same(await bucket.get('heads/a/latest'), Uint8Array.of(1))
  })

  t.test('the example of the README runs unchanged', async (t) => {
    const cwd = join(import.meta.dirname, '..')
    const [, program = ''] =
      /^```ts s3\n(.*?)^```$/ms.exec(readFileSync(join(cwd, 'README.md'), 'utf8')) ?? []
    const { accessKeyId, secretAccessKey } = credentials
    const env = {
      ...process.env,
      NODE_OPTIONS: '',
      S3_URL: url,
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
    }
    const args = ['--input-type=module-typescript', '--eval', program.replaceAll("'./", `'${t.testdir()}/`)]
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd, env })
    t.match(stdout, 'dark-mode')
  })
}
