import { archive, archiveLineages, archiveOverlap, encryptedArchive, forkedArchive } from './data/archives.ts'
import { testFixture } from './data/test-fixture.ts'

testFixture('archive', archive)
testFixture('encrypted-archive', encryptedArchive)
testFixture('archive-lineages', archiveLineages)
testFixture('forked-archive', forkedArchive)
testFixture('archive-overlap', archiveOverlap)
