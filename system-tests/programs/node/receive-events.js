// A web service that prints its URL, and then each event as the SDK of CloudEvents sees it.

import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { HTTP } from 'cloudevents';

const server = createServer(async (request, response) => {
  if (request.method === 'POST') {
    const { id, stream, offset, generation, by, erasure, data } = HTTP.toEvent({ headers: request.headers, body: await text(request) });
    console.log(id, stream, offset, generation, by, erasure, data.by);
  }
  response.end();
}).listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));
