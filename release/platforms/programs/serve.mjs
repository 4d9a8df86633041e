import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { respond } from './member.mjs'

createServer(async (request, response) => {
  response.end(JSON.stringify(await respond(await json(request))))
}).listen(Number(process.env.PORT), '127.0.0.1')
