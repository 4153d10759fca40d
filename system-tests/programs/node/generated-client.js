// Appends and reads with the types that openapi-typescript generates, which the compiler checks.

import createClient from 'openapi-fetch';

/** @type {import('openapi-fetch').Client<import('./api.js').paths>} */
const log = createClient({ baseUrl: process.env.LOG, headers: { Authorization: `Bearer ${process.env.LOG_TOKEN}` } });
const path = { name: 'typescript' };

await log.POST('/api/v1/streams/{name}', { params: { path }, body: { message: 'placed' } });
await log.POST('/api/v1/ingest/{name}', { params: { path }, body: { order: 17 } });

for (let from = 0, pages = 0; pages < 2; pages++) {
  const { data, error } = await log.GET('/api/v1/streams/{name}', {
    params: { path, query: { from, limit: 1, as: 'json', level: 'linearizable' } },
  });
  if (data === undefined || typeof data === 'string') throw new Error(JSON.stringify(error));
  console.log(data.entries[0].data ?? data.entries[0].message);
  from = data.next;
}
