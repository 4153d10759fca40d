// Runs the named consumers of order-*. Prints the microseconds from each append to its handler.

import { Log } from 'replicated-log';

const log = Log.fromEnv();
const handle = ({ data }) => console.log(String(Date.now() * 1000 - data.sent));
await Promise.all(process.argv.slice(2).map((name) => log.consume(name, 'order-*', handle, { start: 'end' })));
