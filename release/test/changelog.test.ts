import t from 'tap'
import { releaseChanges } from '../changelog.ts'

const older = '## 0.1\n\n- Old.\n'

t.test('a release dates the first section', async (t) => {
  for (const [heading, version, changes] of [
    ['0.2', '0.2.0', '- New.'],
    ['0.2.1', '0.2.1', '### Added\n\n- New.'],
  ] as const)
    t.equal(
      releaseChanges(`# Changelog\n\n## ${heading}\n\n${changes}\n\n${older}`, version, '2026-02-01'),
      `# Changelog\n\n## ${version}, 2026-02-01\n\n${changes}\n\n${older}`,
    )
})

t.test('a release without changes of its own is refused', async (t) => {
  for (const changelog of [
    '# Changelog\n',
    older,
    `## 0.2\n\n${older}`,
    `## 0.2\n\n### Added\n\n${older}`,
    '## 0.2.0, 2026-01-01\n\n- Released.\n',
  ])
    t.throws(() => releaseChanges(changelog, '0.2.0', '2026-02-01'), /changes under "## 0.2.0"/)
})
