// copies.js consume|follow: prints what it gets of order-*. The consumer fails twice at each erasure.
import { Log } from '../../../clients/node/dist/index.js';

const show = (entry) => console.log('got', entry.erasure ? `erasure ${entry.data.streams}` : entry.erased ? 'erased' : entry.message);

function handle(entry) {
  if (entry.erasure && entry.attempt < 3) throw new Error('not yet');
  show(entry);
}

const log = Log.fromEnv();
if (process.argv[2] === 'consume') await log.consume('copies', 'order-*', handle, { attempts: 1, erasures: true });
for await (const entry of log.follow('order-*', { erasures: true })) show(entry);
