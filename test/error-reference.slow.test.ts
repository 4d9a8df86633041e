import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import t from 'tap'
import { errorNumbers } from '../packages/controller/src/errors.ts'

const root = join(import.meta.dirname, '..')
const document = 'docs/reference/errors'

/** A code as the sources or the document have it. */
interface Code {
  readonly code: string
  /** The package whose sources name it, or whose section of the document lists it. */
  readonly package: string
}

/** How sources name a code that others can meet. What stands in `code`, or between quotes in `codes`, is one. */
const namings: readonly RegExp[] = [
  // type LogErrorCode = | 'LOG_CLOSED' | 'LOG_FAILED', and codes that stand in the log only
  /\btype \w*(?:Error|Warning)Code =(?<codes>(?:\s*\|?\s*'\w+')+)/g,
  // class InvariantError extends Error { readonly code = 'INVARIANT_BROKEN'
  /\breadonly code = '(?<code>\w+)'/g,
  // new RpcError('NODE_NOT_READY', and the constant of the same name for those who compare with it
  /\bnew RpcError\(\s*'(?<code>\w+)'/g,
  /\bexport const (?<code>[A-Z_]+) = '\k<code>'/g,
  // { code: 'INTERNAL' } for what has none; Node.js's own, such as ENOENT, are not ours
  /\bcode: '(?<code>(?!E[A-Z]+')[A-Z_]+)'/g,
]

function codesOfSource(text: string): string[] {
  return namings.flatMap((naming) =>
    [...text.matchAll(naming)].flatMap(({ groups = {} }) =>
      groups['code'] === undefined ? (groups['codes']?.match(/\w+/g) ?? []) : [groups['code']],
    ),
  )
}

/** Conformance suites throw codes of handlers they make up. */
const sources = globSync('packages/*/src/**/*.ts', {
  cwd: root,
  exclude: (name) => name === 'conformance' || name === 'node_modules',
})

const thrown: readonly Code[] = [
  ...sources.flatMap((file) =>
    codesOfSource(readFileSync(join(root, file), 'utf8')).map((code) => ({
      code,
      package: file.split(/[/\\]/)[1] ?? '',
    })),
  ),
  ...Object.keys(errorNumbers).map((code) => ({ code, package: 'controller' })),
]

/** The rows of the tables whose first cell is a code: `| `LOG_CLOSED` | ...`. */
const rows = globSync(join(root, document, '*.md')).flatMap((page) =>
  [...readFileSync(page, 'utf8').matchAll(/^\| `(\w+)` +\|(.*)\|$/gm)].map(([, code = '', cells = '']) => ({
    code,
    package: basename(page, '.md'),
    cells: cells.split(' | ').map((cell) => cell.trim()),
  })),
)

/** The codes for which the store's page only links to the page of problems. */
const linked: readonly Code[] = Array.from(
  readFileSync(join(root, document, 'store.md'), 'utf8').matchAll(/^- \[`(\w+)`\]\(\.\.\/problems\.md\)$/gm),
  ([, code = '']) => ({ code, package: 'store' }),
)
const listed = [...rows, ...linked]

/** The codes of `some` that `others` lack, each once. */
function missing(some: readonly Code[], others: readonly Code[]): string[] {
  const known = new Set(others.map(({ code }) => code))
  return [...new Set(some.map(({ code }) => code))].filter((code) => !known.has(code)).toSorted()
}

t.test('codes are found where sources name them', async (t) => {
  for (const [source, codes] of [
    ["export type AErrorCode = 'A_ONE'", ['A_ONE']],
    ["type AErrorCode =\n  | 'A_ONE'\n  | 'A_TWO'\n", ['A_ONE', 'A_TWO']],
    ["readonly code = 'A_ONE'", ['A_ONE']],
    ["throw new RpcError(\n  'A_ONE', message)", ['A_ONE']],
    ["export const A_ONE = 'A_ONE'", ['A_ONE']],
    ["return { code: 'A_ONE', message }", ['A_ONE']],
    ["throw new Error('A_ONE')", []],
  ] as const) {
    t.same(codesOfSource(source), codes, source)
  }
  for (const code of ['LOG_CLOSED', 'RPC_TIMEOUT', 'INVARIANT_BROKEN', 'NODE_NOT_READY']) {
    t.ok(
      thrown.some((found) => found.code === code),
      code,
    )
  }
})

t.test(`every code of the sources is in ${document}`, async (t) => {
  t.same(missing(thrown, listed), [], 'codes that the document lacks')
})

t.test(`every code in ${document} is one of the sources`, async (t) => {
  t.same(missing(listed, thrown), [], 'codes that nothing throws')
})

t.test(`${document} lists each code once, in the section of a package that names it`, async (t) => {
  const codes = listed.map(({ code }) => code)
  t.same(
    codes.filter((code, index) => codes.indexOf(code) !== index),
    [],
    'codes that are there twice',
  )
  const homes = Map.groupBy(thrown, ({ code }) => code)
  const misplaced = listed.filter(
    (row) => homes.get(row.code)?.every((home) => home.package !== row.package) === true,
  )
  t.same(
    misplaced.map(({ code, package: section }) => `${code} in ${section}`),
    [],
    'codes in the section of another package',
  )
})

t.test('each code that links to the page of problems has a row there', async (t) => {
  const problems = readFileSync(join(root, 'docs/reference/problems.md'), 'utf8')
  t.same(
    linked.filter(({ code }) => !problems.includes(`\n| \`${code}\` `)),
    [],
  )
})

t.test(`${document} gives Kafka's codes their numbers`, async (t) => {
  const numbered = rows.filter(({ cells }) => /^-?\d+$/.test(cells[0] ?? ''))
  t.same(Object.fromEntries(numbered.map(({ code, cells }) => [code, Number(cells[0])])), errorNumbers)
})

t.test(`${document} leaves no cell of a code empty`, async (t) => {
  const gaps = rows.filter(({ cells }) => cells.length < 4 || cells.includes(''))
  t.same(
    gaps.map(({ code }) => code),
    [],
  )
})

t.test(`every option and call that ${document} names exists in the sources`, async (t) => {
  const code = sources.map((file) => readFileSync(join(root, file), 'utf8').replaceAll(/\/\*.*?\*\//gs, ''))
  const identifiers = new Set(code.flatMap((text) => text.match(/\w+/g) ?? []))
  const named = globSync(join(root, document, '*.md')).flatMap((page) =>
    (readFileSync(page, 'utf8').match(/`[^`\n]+`/g) ?? []).flatMap(
      (span) => span.match(/\b[a-z]+[A-Z]\w*/g) ?? [],
    ),
  )
  t.ok(named.includes('tokenSecret'))
  t.same(
    [...new Set(named)].filter((name) => !identifiers.has(name)),
    [],
  )
})
