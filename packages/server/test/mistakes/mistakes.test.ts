import t from 'tap'
import { assertPage } from '../../../../test/support/documented-page.ts'
import { type Cluster, startCluster } from './cluster.ts'
import {
  type Mistakes,
  mistakesAtStart,
  mistakesWithNodeThree,
  mistakesWithOthers,
  type Said,
} from './mistakes.ts'

/** `text` with names in the place of what differs from run to run. */
function lasting(text: string, directory: string): string {
  return text
    .replaceAll(directory, '/var/lib/quorate')
    .replaceAll(/127\.0\.0\.1:\d+/g, 'host:port')
    .replaceAll(/\b[0-9a-f]{32}\b/g, 'DIRECTORY')
    .replaceAll(/pid \d+/g, 'pid PID')
    .replaceAll(/(epoch|leader) \d+/g, '$1 N')
}

async function rowsOf(mistakes: Mistakes, cluster: Cluster, directory: string): Promise<readonly string[]> {
  const rows: string[] = []
  for (const [what, make] of Object.entries(mistakes)) {
    const { node, others, describe }: Said = await make(cluster)
    const cells = [node, others, describe].map((text) =>
      text === undefined ? '' : `\`${lasting(text, directory)}\``,
    )
    rows.push(`| ${[what, ...cells].join(' | ')} |`)
  }
  return rows
}

const pageOf = (rows: readonly string[]): string => `# Troubleshooting

What is said about common mistakes, and where. The table is filled by a test that makes each of them:
\`REWRITE=1 tap packages/server/test/mistakes/mistakes.test.ts\`. A log has more in each line; \`msg\` is shown, and what it is about.

| Mistake | The node says | Another controller says | \`quorate describe quorum\` says |
| --- | --- | --- | --- |
${rows.join('\n')}

[reference/errors.md](reference/errors.md) has every code of an error, and what to do about it.
`

t.test('whoever makes a mistake is told so, in the words that the page has', async (t) => {
  const directory = t.testdir()
  const cluster = await startCluster(t, directory)
  const groups = [mistakesWithNodeThree, mistakesWithOthers, mistakesAtStart]
  const rows = await Promise.all(groups.map((mistakes) => rowsOf(mistakes, cluster, directory)))
  // Which of several controllers is named first is up to chance.
  assertPage(t, 'troubleshooting.md', pageOf(rows.flat()), (text) => text.replaceAll(/\d+/g, 'N'))
})
