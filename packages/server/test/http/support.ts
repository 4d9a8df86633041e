import { spawnSync } from 'node:child_process'
import { request as plain } from 'node:http'
import { request as secure, type RequestOptions } from 'node:https'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'

/** The path of a file in deploy/. */
export function deployed(name: string): string {
  return fileURLToPath(new URL(`../../../../deploy/${name}`, import.meta.url))
}

/** The `skip` option of a test that needs `program`. */
export function skipWithout(program: string): string | false {
  if (spawnSync(program, ['--version']).error === undefined) return false
  if (process.env['QUORATE_REQUIRE_PROGRAMS'] === '1') throw new Error(`${program} is not installed`)
  return `${program} is not installed`
}

/** Sends one request. The status is 0 if the connection fails. */
export function get(url: string, options: RequestOptions = {}): Promise<{ status: number; body: string }> {
  return new Promise((resolve) => {
    const failed = (error: Error): void => resolve({ status: 0, body: error.message })
    const send = url.startsWith('https:') ? secure : plain
    send(url, { agent: false, ...options }, (response) => {
      text(response).then((body) => resolve({ status: response.statusCode!, body }), failed)
    })
      .on('error', failed)
      .end()
  })
}
