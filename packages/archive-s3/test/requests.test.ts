import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { inspect } from 'node:util'
import { silentLogger } from '@quorate/base'
import t, { type Test } from 'tap'
import { s3Bucket, type S3Options } from '../src/index.ts'

type Respond = (response: ServerResponse, request: IncomingMessage) => unknown

const credentials = { accessKeyId: 'SECRETID', secretAccessKey: 'SECRETKEY', sessionToken: 'SECRETTOKEN' }
const failing =
  (status: number, code: string, message = 'no'): Respond =>
  (response) =>
    response
      .writeHead(status)
      .end(`<?xml version="1.0"?>\n<Error><Code>${code}</Code><Message>${message}</Message></Error>`)
const giving =
  (body: string): Respond =>
  (response) =>
    response.end(body)
const page = (keys: string[], token?: string) =>
  `<ListBucketResult><IsTruncated>${token !== undefined}</IsTruncated>${keys.map((key) => `<Contents><Key>${key}</Key></Contents>`).join('')}` +
  `${token ? `<NextContinuationToken>${token}</NextContinuationToken>` : ''}</ListBucketResult>`

/** A bucket whose server gives these responses in turn. */
async function scripted(t: Test, responses: Respond[], options: Partial<S3Options> = {}) {
  const [requests, logged] = [[] as IncomingMessage[], [] as unknown[]]
  const server = createServer((request, response) =>
    responses[requests.push(request.resume()) - 1]!(response, request),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/name`
  const logger = { ...silentLogger, warn: (...args: unknown[]) => void logged.push(args) }
  return { bucket: s3Bucket({ url, credentials, logger, ...options }), requests, logged }
}

t.test("a request is repeated after a proxy's timeout", async (t) => {
  const { bucket, requests } = await scripted(t, [(response) => response.writeHead(408).end(), giving('')])
  await bucket.put('chunks/a/1', Buffer.from('hello'))
  t.equal(requests.length, 2)
})

t.test('a request is repeated after a transient failure, and each is logged', async (t) => {
  const responses = [
    failing(503, 'SlowDown'),
    (response) => response.destroy(),
    failing(400, 'RequestTimeout'),
    giving(''),
  ] satisfies Respond[]
  const { bucket, requests, logged } = await scripted(t, responses)
  await bucket.put('chunks/a/1', Buffer.from('hello'))
  t.equal(logged.length, 3)
  t.match(requests[3], {
    url: '/name/chunks/a/1',
    headers: { 'content-md5': 'XUFAKrxLKna5cZ2REBfFkg==', 'x-amz-security-token': 'SECRETTOKEN' },
  })
})

t.test('a silent server is given up after four attempts', async (t) => {
  const { bucket, logged } = await scripted(
    t,
    Array.from({ length: 4 }, () => () => {}),
    { requestTimeoutMs: 50 },
  )
  await t.rejects(bucket.get('heads/a/latest'), { code: 'ETIMEDOUT' })
  t.equal(logged.length, 3)
})

t.test('only NoSuchKey means that an object is missing', async (t) => {
  const redirect: Respond = (response) => response.writeHead(307, { location: '/elsewhere' }).end()
  const responses = [
    failing(404, 'NoSuchKey'),
    failing(404, 'NoSuchBucket'),
    failing(403, 'AccessDenied'),
    (response) => response.writeHead(404).end(),
    redirect,
  ] satisfies Respond[]
  const { bucket, requests } = await scripted(t, responses)
  t.equal(await bucket.get('heads/a/latest'), undefined)
  for (const code of ['NoSuchBucket', 'AccessDenied', 'HTTP404', 'HTTP307'])
    await t.rejects(bucket.get('heads/a/latest'), { code })
  t.equal(requests.length, 5)
})

t.test('a listing follows its tokens, and takes no cut page for the end', async (t) => {
  const last = page(['f/bases/a/2', 'f/bases/a/3'])
  const responses = [
    page(['f/bases/a/1'], 'a+&amp;b'),
    page([], 'c'),
    last.slice(0, last.lastIndexOf('<Contents>')),
    last,
  ]
  const { bucket, requests } = await scripted(t, responses.map(giving), { folder: 'f' })
  t.same(await Array.fromAsync(bucket.list('bases/')), ['bases/a/1', 'bases/a/2', 'bases/a/3'])
  t.equal(new URL(requests[1]!.url!, 'http://host').searchParams.get('continuation-token'), 'a+&b')
  const looping = await scripted(t, [page([], 'a'), page([], 'a')].map(giving))
  await t.rejects(Array.fromAsync(looping.bucket.list('bases/')), /repeats a page/)
})

t.test('no error or log line has the credentials', async (t) => {
  const quoted = Object.values(credentials).join()
  const responses = [failing(500, 'InternalError', quoted), failing(403, 'ExpiredToken', quoted)]
  const { bucket, logged } = await scripted(t, responses, { credentials: async () => credentials })
  const error = await bucket.delete('busy/a/latest').catch((cause: unknown) => cause)
  t.match(error, { code: 'ExpiredToken' })
  t.notMatch(inspect([error, logged, bucket], { depth: 9, showHidden: true }), /SECRET/)
})

t.test('a listing leaves out folder markers and foreign keys', async (t) => {
  const keys = ['f/heads/', 'f/heads/README.txt', 'f/heads/a/', 'f/heads/a/latest', 'f/heads_$folder$']
  const { bucket } = await scripted(t, [giving(page(keys))], { folder: 'f' })
  t.same(await Array.fromAsync(bucket.list('heads/')), ['heads/a/latest'])
})

t.test('a versioned bucket is reported once', async (t) => {
  for (const [headers, warnings] of [
    [{ 'x-amz-version-id': '3HL4kqtJ' }, 1],
    [{ 'x-amz-version-id': 'null', 'x-amz-delete-marker': 'true' }, 1],
    [{ 'x-amz-version-id': 'null', 'x-amz-delete-marker': 'false' }, 0],
  ] as const) {
    const respond: Respond = (response) => response.writeHead(200, headers).end()
    const { bucket, logged } = await scripted(t, [respond, respond])
    await bucket.put('heads/a/latest', new Uint8Array())
    await bucket.delete('heads/a/latest')
    t.equal(logged.length, warnings)
    if (warnings > 0) t.match(logged[0], [{ code: 'ARCHIVE_S3_VERSIONED' }, /lifecycle rule/])
  }
})

t.test('extra headers are signed, and go with the requests that accept them', async (t) => {
  const encryption = 'x-amz-server-side-encryption'
  const key = `${encryption}-customer-key`
  const owner = 'x-amz-expected-bucket-owner'
  const headers = {
    'X-Amz-Server-Side-Encryption': 'aws:kms',
    [key]: 'SECRETCUSTOMER',
    [owner]: '1',
    'x-gate': '2',
  }
  const responses = [
    giving(''),
    giving(''),
    giving(page([])),
    failing(400, 'InvalidArgument', 'SECRETCUSTOMER'),
  ]
  const { bucket, requests } = await scripted(t, responses, { headers })
  await bucket.put('heads/a/latest', new Uint8Array())
  await bucket.get('heads/a/latest')
  await Array.fromAsync(bucket.list('heads/'))
  await t.rejects(bucket.delete('heads/a/latest'), { message: /InvalidArgument: \*\*\*$/ })
  const names = [encryption, key, owner, 'x-gate']
  const sent = requests.map((request) => names.filter((name) => name in request.headers))
  t.same(sent, [names, names.slice(1), names.slice(2), names.slice(2)])
  t.match(requests[0], {
    headers: { [encryption]: 'aws:kms', authorization: `${encryption};${key};x-gate,` },
  })
})

t.test('credentials with an expiration are reused until the server refuses them', async (t) => {
  let calls = 0
  const expiration = new Date(Date.now() + 3_600_000)
  const refusal = failing(400, 'ExpiredToken')
  const { bucket, requests } = await scripted(
    t,
    [giving(''), giving(''), refusal, giving(''), refusal, refusal],
    {
      credentials: () => ({ ...credentials, sessionToken: `token-${++calls}`, expiration }),
    },
  )
  for (let count = 0; count < 3; count++) await bucket.get('heads/a/latest')
  await t.rejects(bucket.get('heads/a/latest'), { code: 'ExpiredToken' })
  t.same(
    requests.map(({ headers }) => headers['x-amz-security-token']),
    [1, 1, 1, 2, 2, 3].map((call) => `token-${call}`),
  )
})

t.test('invalid options are refused without quoting them', async (t) => {
  const url = 'https://host.invalid/name'
  for (const options of [
    { url: 's3://name' },
    { url: 'https://SECRETID:SECRETKEY@host.invalid/name' },
    { url: `${url}/folder` },
    { credentials: { accessKeyId: 'SECRETID' } },
    { credentials: { ...credentials, sessionToken: 'SECRET\nTOKEN' } },
    { folder: '../other' },
    { prefix: 'folder' },
    { headers: { Authorization: 'SECRET' } },
    { headers: { 'x-gate': 'SECRET\n' } },
    { headers: { 'SECRET: 1': '' } },
    { headers: new Headers() },
  ])
    t.throws(() => s3Bucket({ url, credentials, ...options } as S3Options), {
      name: 'TypeError',
      message: /^(?!.*SECRET)/s,
    })
})
