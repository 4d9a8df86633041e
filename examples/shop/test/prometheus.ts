import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { eventually, launch, terminate } from '@quorate/testkit'
import { parse } from 'yaml'
import { fileOf, password } from './cluster.ts'

export const isInstalled =
  spawnSync('prometheus', ['--version']).error === undefined ||
  process.env['QUORATE_REQUIRE_PROGRAMS'] === '1'

const shipped = readFileSync(fileOf('deploy/shop/alerts.yaml'), 'utf8')
export const alertNames = Array.from(shipped.matchAll(/alert: (\w+)/g), ([, name]) => name!)

const [block] = /^(?: {4}.*\n)* {4}rule_files:.*\n(?: {4}.*\n)*/m.exec(
  readFileSync(fileOf('docs/production.md'), 'utf8'),
)!

/** The configuration in the manual. */
export const documented = parse(block) as {
  global?: { scrape_interval?: string; evaluation_interval?: string }
  rule_files: string[]
  scrape_configs: [Record<string, unknown>]
}

/**
 * Runs Prometheus as the manual configures it, with `targets` in place of DNS. It evaluates the shipped rules, and a copy of them that
 * does not wait and whose limits for lag are three seconds.
 */
export async function startPrometheus(cwd: string, targets: readonly string[]) {
  const quick = shipped
    .replaceAll(/for: \w+/g, 'for: 0s')
    .replaceAll(/> (5 \* )?60 \* 1000/g, '> 3000')
    .replaceAll('alert: ', 'alert: Quick')
  const { dns_sd_configs: _, ...scrape } = documented.scrape_configs[0]
  const config = {
    ...documented,
    rule_files: [...documented.rule_files, 'quick.yaml'],
    scrape_configs: [{ ...scrape, static_configs: [{ targets }] }],
  }
  for (const [name, text] of Object.entries({
    password,
    'alerts.yaml': shipped,
    'quick.yaml': quick,
    'prometheus.yml': JSON.stringify(config),
  }))
    writeFileSync(join(cwd, name), text)
  const address = await freeAddress()
  const child = launch(
    [
      'prometheus',
      '--config.file=prometheus.yml',
      '--storage.tsdb.path=tsdb',
      `--web.listen-address=${address}`,
    ],
    { cwd, stdio: 'ignore' },
  )
  const query = async (expr: string) => {
    const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(expr)}`)
    if (!response.ok) throw new Error(await response.text())
    return (
      (await response.json()) as { data: { result: { metric: Record<string, string> }[] } }
    ).data.result.map(({ metric }) => metric)
  }
  const fired = new Set<string>()
  return {
    query,
    fired,
    async fires(...names: readonly string[]) {
      for (const name of names) {
        await eventually(
          `${name} fires`,
          async () => (await query(`ALERTS{alertname="Quick${name}",alertstate="firing"}`)).length > 0,
        )
        fired.add(name)
      }
    },
    [Symbol.asyncDispose]: () => terminate(child),
  }
}
