// The consumer billing, which passes each order to a web service: node billing.js URL

import { Log } from '../../../clients/node/dist/index.js';

await Log.fromEnv().consume('billing', 'order-*', async ({ message, generation }) => {
  const answer = await fetch(process.argv[2], { method: 'POST', body: message, headers: { 'ce-generation': String(generation) } });
  const text = await answer.text();
  if (!answer.ok) throw new Error(text);
});
