import t from 'tap'
import { releaseChanges } from '../changelog.ts'

t.test(
  'what waits under Unreleased gets version and date, and room is left for what comes next',
  async (t) => {
    const changelog = '# Changelog\n\n## Unreleased\n\n- New.\n\n## 0.1.0, 2026-01-01\n\n- Old.\n'
    t.equal(
      releaseChanges(changelog, '0.2.0', '2026-02-01'),
      '# Changelog\n\n## Unreleased\n\n## 0.2.0, 2026-02-01\n\n- New.\n\n## 0.1.0, 2026-01-01\n\n- Old.\n',
    )
  },
)

t.test('a release without a line in the changelog is refused', async (t) => {
  for (const changelog of [
    '# Changelog\n',
    '## Unreleased\n',
    '## Unreleased\n\n## 0.1.0, 2026-01-01\n\n- Old.\n',
  ]) {
    t.throws(() => releaseChanges(changelog, '0.2.0', '2026-02-01'), /nothing under "Unreleased"/)
  }
})

t.test('the changes may stand under headings of their own', async (t) => {
  t.match(
    releaseChanges('## Unreleased\n\n### Added\n\n- New.\n', '0.2.0', 'today'),
    '0.2.0, today\n\n### Added',
  )
})
