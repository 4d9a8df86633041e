/** Imported by every entry point before anything else. */
import { assertNodeVersion } from '@quorate/base/internal-node-version'

assertNodeVersion()
