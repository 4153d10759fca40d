// A service in Express, as CommonJS.

import express from 'express';
import { Log } from 'replicated-log';

interface Payment {
  type: 'paid';
  id: number;
}

const log = Log.fromEnv();

export const app = express().use(express.json());

app.get('/ready', (_, response) => response.json({}));

app.post('/payments/:order', async (request, response) => {
  const { offset } = await log.append(`order-${Number(request.params.order)}`, { type: 'paid', id: request.body.id });
  response.json({ offset });
});

app.post('/other-payments/:order', async (request, response) => {
  const { id } = request.body;
  const stored = await log.decide<Payment>(`order-${Number(request.params.order)}`, (entries) =>
    entries.some((entry) => entry.data.id === id) ? [] : [{ type: 'paid', id }]);
  response.json({ offset: stored?.offset ?? null });
});

if (require.main === module) app.listen(Number(process.argv[2]), '127.0.0.1');
