// Sends an event of the CloudEvents SDK to the log. Use fetch and HTTP.structured, because the SDK's httpTransport hides the status,
// and HTTP.binary does not encode header values.

import { CloudEvent, HTTP } from 'cloudevents';

const { headers, body } = HTTP.structured(new CloudEvent({
  id: 'paid-17', source: '/shop', type: 'example.order.paid', time: '2026-12-24T18:00:00Z', data: { order: 17 } }));
const answer = await fetch('https://n1:8443/api/v1/ingest/orders',
  { method: 'POST', body, headers: { ...headers, Authorization: `Bearer ${process.env.LOG_TOKEN}` } });
if (!answer.ok) throw new Error(await answer.text());
