import { alterUserScramCredentials } from './alter-user-scram-credentials.ts'
import { credentials } from './credentials.ts'

/** The credential table and its commands. */
export const credentialParts = { credentials, alterUserScramCredentials }
