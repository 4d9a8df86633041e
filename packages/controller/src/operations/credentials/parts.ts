import { alterUserScramCredentials } from './alter-user-scram-credentials.ts'
import { credentials } from '../../state/credentials.ts'

/** The credential table and its commands. */
export const credentialParts = { credentials, alterUserScramCredentials }
