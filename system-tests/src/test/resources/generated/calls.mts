// Calls a node with the client that openapi-typescript has generated: calls.mjs URL

import createClient from 'openapi-fetch';
import type { paths } from './api.js';

const client = createClient<paths>({ baseUrl: process.argv[2] });
const path = { name: 'typescript' };

const many = await client.POST('/api/v1/appends', {
  body: [
    { stream: 'typescript', message: 'one', key: 'typescript' },
    { stream: 'typescript', message: 'never', expect: { typescript: null } },
    { stream: 'typescript', data: { two: 2 } },
  ],
});
console.log(many.data?.map((outcome) => ('offset' in outcome ? 'stored' : `${outcome.status} ${typeof outcome.end}`)).join());

for (const from of [0, 'last', 'end']) {
  const { data } = await client.GET('/api/v1/streams/{name}', { params: { path, query: { from, level: 'linearizable' } } });
  console.log(from, data?.entries.length);
}
const query = { since: new Date(0).toISOString(), order: 'newest', limit: 1, prefix: 'typescript' } as const;
console.log((await client.GET('/api/v1/entries', { params: { query } })).data?.entries[0]?.message);
