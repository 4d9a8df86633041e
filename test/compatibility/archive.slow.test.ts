import { archive, archiveLineages, encryptedArchive } from './data/archives.ts'
import { testFixture } from './data/test-fixture.ts'

testFixture('archive', archive)
testFixture('encrypted-archive', encryptedArchive)
testFixture('archive-lineages', archiveLineages)
