import { apiVersions, rangeOf } from './api-versions.ts'
import { handle } from './api.ts'
import { authenticateApi } from './authentication.ts'
import { encodeBinaryAnswer } from './binary-frames.ts'
import { isCodec } from './body.ts'
import { decodeRequest, encodeAnswer, encodeRefusal } from './envelope.ts'
import { readRequestHeader, type RequestHeader } from './request-header.ts'
import type { WireFormat } from './wire-format.ts'

/** The format that `rpcClient` speaks: arrays of MessagePack, with ApiVersions (18) and Authenticate (36). */
export const messagePackFormat: WireFormat<RequestHeader> = {
  openApis: (served, logIn) => [
    ...(logIn === undefined ? [] : [handle(authenticateApi, (said, { peer }) => logIn(said, peer))]),
    handle(apiVersions, () => ({ apis: served().map(rangeOf) })),
  ],
  readHeader: readRequestHeader,
  // Do not decode a body that the codec would refuse.
  readBody: (frame, { hasBinaryBody }, { maxValues }, body) =>
    isCodec(body) && !hasBinaryBody ? undefined : decodeRequest(frame, maxValues).body,
  writeAnswer: (answer, _, body) => (isCodec(body) ? encodeBinaryAnswer(body, answer) : encodeAnswer(answer)),
  writeRefusal: encodeRefusal,
}
