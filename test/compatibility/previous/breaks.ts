/** The breaks of this release that affect a documented program of the last one. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A break that users gain from, as one of the last release's programs meets it. */
export interface OrderedBreak {
  /** The code of the refusal. */
  readonly code: string
  /** The test file that runs the program. */
  readonly test: string
  /** The step of UPGRADING.md, as edits of the release's files. */
  readonly step: readonly { readonly file: string; readonly from: string; readonly to: string }[]
}

const levelTest = 'examples/raft-kv/test/level.integration.test.ts'
const natsTest = 'examples/transport-nats/test/cluster.integration.test.ts'
const recipesTest = 'test/access/recipes.integration.test.ts'

/** Empty this list when you record a release. */
export const orderedBreaks: readonly OrderedBreak[] = [
  {
    // This refusal is esbuild's, because the bundle includes a library that must stay outside.
    code: 'Dynamic require of',
    test: 'release/test/install.integration.test.ts',
    step: [
      { file: 'docs/install.md', from: '--external:prom-client', to: '--external:@prometheus-io/client' },
    ],
  },
  {
    // The example responds to RAFT_VOTER_UNLISTED with this status, and the test prints nothing else.
    code: '+409',
    test: levelTest,
    step: [
      { file: levelTest, from: 'addresses: new Map([...addresses].slice(0, 1)),', to: 'addresses: listed,' },
      {
        file: levelTest,
        from: 'const first = ',
        to: 'const listed = new Map([...addresses].slice(0, 1))\n  const first = ',
      },
      {
        file: levelTest,
        from: 'const { raft: quorum, http } = ',
        to: `listed.set(2, addresses.get(2)!)
  await first.kill('SIGTERM')
  await first.start()
  await client.get('count')
  const { raft: quorum, http } = `,
      },
      { file: levelTest, from: "on disk\\n')", to: "on disk\\n'.repeat(2))" },
    ],
  },
  {
    code: 'RAFT_VOTER_UNLISTED',
    test: natsTest,
    step: [
      { file: natsTest, from: 'peers: { 1: peers[1] }, transport', to: 'peers, transport' },
      {
        file: natsTest,
        from: 'await using one = await openStore(',
        to: `const own = { path: join(directory, '1'), id: 1, peers: { 1: 'one' }, transport: first }
    await using alone = await openStore({ blobs, put }, own)
    await alone.barrier()
    await alone.close()
    await using one = await openStore(`,
      },
    ],
  },
  {
    // The program ignores the result of `createPartitions`, which has INVALID_PARTITIONS, and then misses the new shard.
    code: 'SHARD_NOT_FOUND',
    test: 'examples/sharded-documents/test/service.integration.test.ts',
    step: [
      {
        file: 'examples/sharded-documents/test/service.integration.test.ts',
        from: "{ name: 'books', count: 2 }",
        to: "{ name: 'books', count: 2, assignments: [{ brokerIds: [11, 12, 13] }] }",
      },
    ],
  },
  {
    // The test leaves out each security option in turn, and expects a warning for these.
    code: 'STORE_LISTENER_OPEN',
    test: recipesTest,
    step: [
      {
        file: recipesTest,
        from: "    [({ nodes }: Any) => delete nodes.transport, ['STORE_LISTENER_OPEN']],\n",
        to: '',
      },
      {
        file: recipesTest,
        from: "silentOmissions(backend, ['nodes.transport'])",
        to: 'silentOmissions(backend, [])',
      },
    ],
  },
  {
    code: 'tls.authorities is unknown',
    test: recipesTest,
    step: [
      {
        file: recipesTest,
        from: '[{ authorities }, { authorities, ca: authorities }]',
        to: '[{ ca: authorities }]',
      },
      { file: recipesTest, from: "[{ code: 'STORE_OPTION_IGNORED', option: 'tls.authorities' }]", to: '[]' },
    ],
  },
]

/** Runs test files. */
export type RunTests = (files: readonly string[]) => Promise<{ passed: boolean; output: string }>

/**
 * Checks that `tests` pass in `root` after every step, and that without any one step its program fails with the break's code.
 *
 * @returns a line for each failure
 * @throws Error if a file lacks the text that a step replaces
 */
export async function checkPrograms(
  root: string,
  tests: readonly string[],
  breaks: readonly OrderedBreak[],
  runTests: RunTests,
): Promise<string[]> {
  const failures: string[] = []
  for (const skipped of breaks) {
    using _edits = takeSteps(
      root,
      breaks.filter((other) => other !== skipped),
    )
    const { passed, output } = await runTests([skipped.test])
    if (passed) failures.push(`${skipped.test} passes without the step for ${skipped.code}`)
    else if (!output.includes(skipped.code))
      failures.push(`${skipped.test} fails without ${skipped.code}:\n${output}`)
  }
  using _edits = takeSteps(root, breaks)
  const { passed, output } = await runTests(tests)
  return passed ? failures : [...failures, `programs fail after every step:\n${output}`]
}

/** Disposal restores the files. */
function takeSteps(root: string, breaks: readonly OrderedBreak[]): Disposable {
  using undo = new DisposableStack()
  for (const { file, from, to } of breaks.flatMap(({ step }) => step)) {
    const path = join(root, file)
    const text = readFileSync(path, 'utf8')
    if (!text.includes(from)) throw new Error(`${file} lacks the text of an upgrade step: ${from}`)
    undo.defer(() => writeFileSync(path, text))
    writeFileSync(
      path,
      text.replaceAll(from, () => to),
    )
  }
  return undo.move()
}
