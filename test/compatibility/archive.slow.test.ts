import {
  archive,
  archiveJump,
  archiveLineages,
  archiveOverlap,
  archiveSpans,
  encryptedArchive,
  forkedArchive,
} from './data/archives.ts'
import { testFixture } from './data/test-fixture.ts'

testFixture('archive', archive)
testFixture('encrypted-archive', encryptedArchive)
testFixture('archive-lineages', archiveLineages)
testFixture('forked-archive', forkedArchive)
testFixture('archive-overlap', archiveOverlap)
testFixture('archive-spans', archiveSpans)
testFixture('archive-jump', archiveJump)
