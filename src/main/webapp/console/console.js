// The console: polls the state of the cluster, faster while it changes, and shows it.

import { call, isForbidden, json, Refused, useToken } from './api.js';
import { Append } from './append.js';
import { Charts } from './charts.js';
import { Consumers } from './consumers.js';
import { copy, quoted } from './curl.js';
import { Epochs } from './epochs.js';
import { drawEvents } from './events.js';
import { nodesOf } from './nodes.js';
import { Operate } from './operate.js';
import { $, host, say } from './page.js';
import { Picture } from './picture.js';
import { drawLost, drawPrimary, drawTrouble } from './state.js';
import { Tail } from './tail.js';

const QUIET_MS = 1000;
const MOVING_MS = 250;
const OFFERED_STREAMS = 20;

const picture = new Picture($('log'));
const epochs = new Epochs();
const appended = new Append($('appended'));
const charts = new Charts($('chart-rate'), $('chart-latency'));
const tail = new Tail($('entries'), $('entries-box'), $('tail-state'), hear, offerOwnStreams);
new Operate($('operate').querySelectorAll('form'), $('confirm'), $('operated'));

/** The last state that the node has sent; null before the first. */
let cluster = null;
/** The last state that the primary has sent by way of this node; null if it has not answered. */
let ofPrimary = null;
let isAsking = false;
let lastContact = null;
let next = null;
let isQuiet = false;

async function look() {
  try {
    const now = await json('api/v1/cluster').catch(lost);
    if (now) await take(now);
  } finally {
    lookIn(isQuiet ? QUIET_MS : MOVING_MS);
  }
}

function lost(error) {
  isQuiet = true;
  const isStranger = error instanceof Refused && error.status === 401;
  $('token-form').hidden = !isStranger && !isForbidden(error);
  if (!isStranger) drawLost(error, cluster, lastContact);
}

async function take(now) {
  const before = cluster;
  cluster = now;
  lastContact = new Date();
  $('token-form').hidden = true;
  if (before?.logId !== now.logId) epochs.keep(0, 0);
  if (before === null) tail.showEnd(now);
  tail.ends(now);
  show();
  askPrimary(); // does not wait: the primary may hang
  await epochs.learn(now, picture.scale).catch(() => {}); // the next poll repeats the request
  isQuiet = JSON.stringify(positions(before)) === JSON.stringify(positions(now));
}

async function askPrimary() {
  if (isAsking || cluster.role === 'PRIMARY' || !cluster.primary) return;
  isAsking = true;
  ofPrimary = await json('api/v1/cluster/primary').catch(() => null);
  isAsking = false;
  if (ofPrimary) show();
}

/** What the present primary knows, if it is another node. */
function told() {
  const isPresent = ofPrimary?.role === 'PRIMARY' && ofPrimary.url === cluster.primary && ofPrimary.epoch === cluster.epoch;
  return isPresent ? ofPrimary : null;
}

function lookIn(ms) {
  clearTimeout(next);
  next = setTimeout(look, ms);
}

function positions(document) {
  return document && nodesOf(document).map(({ holds }) => holds);
}

/** New entries have arrived: polls at once, to show the nodes that store them. */
function hear(entries) {
  if (entries.length === 0) return;
  for (const { offset, epoch } of [entries[0], entries.at(-1)]) epochs.note(offset, epoch);
  if (isQuiet) {
    isQuiet = false;
    lookIn(0);
  }
}

function show() {
  const nodes = nodesOf(cluster, told());
  say($('summary'), `${host(cluster.url)} · ${cluster.logId ? `log ${cluster.logId}` : 'no log yet'} · version ${cluster.version}`);
  drawTrouble(told() ?? cluster);
  drawPrimary(told() ?? cluster);
  const runs = epochs.runs(cluster);
  picture.draw(cluster, nodes, runs, appended.last?.offset ?? null);
  appended.show(cluster, nodes);
  drawEvents($('events'), cluster, runs);
  $('figure-latency').hidden = cluster.role !== 'PRIMARY';
  const members = Math.max(1, cluster.members.length);
  const concerns = Array.from({ length: members }, (_, i) => [i + 1, i === 0 ? '1 node, the primary' : `${i + 1} nodes`]);
  offer($('w'), concerns, Math.floor(members / 2) + 1);
  offer($('next'), cluster.members.filter((url) => url !== cluster.primary).map((url) => [url, host(url)]));
  offer($('old'), [...cluster.members, ...cluster.learners].map((url) => [url, host(url)]));
}

function offer(select, options, chosen) {
  if (select.length === options.length && options.every(([value], i) => select.options[i].value === String(value))) return;
  select.replaceChildren(...options.map(([value, text]) => new Option(text, value)));
  if (chosen) select.value = chosen;
}

/** Shows the entries of one stream, or of a prefix such as order-*; without a name, those of the whole log. */
function choose(stream) {
  if (stream === tail.stream) return;
  $('stream').value = stream;
  $('level').parentElement.hidden = stream !== ''; // a stream has only committed entries
  tail.stream = stream;
  followTheEnd();
}

function followTheEnd() {
  pause(false);
  if (cluster) tail.showEnd(cluster);
}

function pause(now) {
  tail.pause(now);
  $('pause').setAttribute('aria-pressed', String(now));
  $('pause').textContent = now ? 'Resume' : 'Pause';
}

/** Offers the first streams whose names begin with the typed text. */
async function suggest({ target }) {
  const typed = target.value;
  const { streams } = await json(`api/v1/streams?limit=${OFFERED_STREAMS}&prefix=${encodeURIComponent(typed.replace('*', ''))}`).catch(() => ({ streams: [] }));
  if (target.value === typed) offer($('streams'), streams.map(({ name }) => [name, name]));
}

/** For a token that may not read the whole log. */
async function offerOwnStreams() {
  const { streams } = await json(`api/v1/streams?limit=${OFFERED_STREAMS + 1}`).catch(() => ({ streams: [] }));
  const buttons = streams.slice(0, OFFERED_STREAMS).flatMap(({ name }) => [' ', tail.link(name)]);
  const more = streams.length > OFFERED_STREAMS ? ' and more: type a name or a prefix above.' : '';
  $('own-streams').replaceChildren(streams.length > 0 ? 'Your token may read:' : 'The log has no stream that your token may read.', ...buttons, more);
  $('own-streams').hidden = false;
}

/** The append as it is typed; without a stream if none is named. */
function draft() {
  return { message: $('message').value, stream: $('append-stream').value || undefined, w: Number($('w').value) };
}

async function sample() {
  try {
    const [now, metrics] = await Promise.all([json('api/v1/cluster'), call('metrics?scope=application')]);
    charts.sample(Date.now() / 1000, now, await metrics.text());
  } catch {
    charts.gap();
  }
  setTimeout(sample, QUIET_MS);
}

$('append-form').addEventListener('submit', async (event) => {
  event.preventDefault();
  if (await appended.send(draft(), cluster)) $('message').value = '';
  lookIn(0);
});
$('append-curl').addEventListener('click', () => {
  copy($('append-form').querySelector('.command'), 'api/v1/append', '--json', quoted(JSON.stringify(draft())));
});
$('token-form').addEventListener('submit', (event) => {
  event.preventDefault();
  useToken($('token').value.trim());
  $('token').value = '';
  $('own-streams').hidden = true;
  epochs.mayAsk = true;
  followTheEnd();
  lookIn(0);
});
for (const field of [$('stream'), $('append-stream')]) {
  field.addEventListener('focus', suggest);
  field.addEventListener('input', suggest);
}
$('stream').addEventListener('change', ({ target }) => target.checkValidity() && choose(target.value));
$('stream').addEventListener('input', ({ target }) => target.value === '' && choose('')); // Escape is no change
$('stream-form').addEventListener('submit', (event) => event.preventDefault()); // the change was enough
$('tail').addEventListener('click', ({ target }) => {
  if (!target.matches('.stream')) return;
  choose(target.textContent);
  $('entries-box').focus(); // the button is gone
});
$('pause').addEventListener('click', () => pause(!tail.paused));
$('jump-form').addEventListener('submit', (event) => {
  event.preventDefault();
  tail.jump(Number($('jump').value));
});
$('time-form').addEventListener('submit', (event) => {
  event.preventDefault();
  tail.jumpToTime(new Date($('time').value));
});
$('follow').addEventListener('click', followTheEnd);
$('level').addEventListener('change', (event) => {
  tail.level = event.target.value;
  followTheEnd();
});
$('search').addEventListener('input', (event) => tail.filter(event.target.value));
$('tail-curl').addEventListener('click', () => copy($('tail').querySelector('.command'), tail.path));

look();
sample();
new Consumers($('consumers')).watch(() => cluster !== null && $('token-form').hidden);
