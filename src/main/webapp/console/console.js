// The console: polls the state of the cluster, faster while it changes, and shows the view that the address names.

import { current, VIEWS } from './address.js';
import { isForbidden, json, Refused, useToken } from './api.js';
import { Append } from './append.js';
import { ClusterView } from './cluster-view.js';
import { ConsumerHealth } from './consumer-health.js';
import { ConsumersView } from './consumers-view.js';
import { EntriesView } from './entries-view.js';
import { nodesOf } from './nodes.js';
import { OverviewView } from './overview-view.js';
import { $, entitle, field, host, say, time } from './page.js';
import { Rights } from './rights.js';
import { focusFirstRow } from './row-keys.js';
import { RulesView } from './rules-view.js';
import { isPassive } from './sites.js';
import { drawHealth, drawLost, drawTrouble } from './state.js';

const QUIET_MS = 1000;
const MOVING_MS = 250;

const views = {
  overview: new OverviewView(),
  entries: new EntriesView(),
  consumers: new ConsumersView(() => consumers.refreshSoon()),
  rules: new RulesView(),
  cluster: new ClusterView(),
};
const appended = new Append(() => lookIn(0));

/** The last state that the node has sent; null before the first, and while the node refuses the token. */
let cluster = null;
/** The last state that the primary has sent by way of this node; null if it has not answered. */
let ofPrimary = null;
let rights = new Rights();
let consumers = new ConsumerHealth();
let isAsking = false;
let lastContact = null;
let next = null;
let isQuiet = false;

async function look() {
  try {
    const now = await json('api/v1/cluster').catch(lost);
    if (now) take(now);
  } finally {
    lookIn(isQuiet ? QUIET_MS : MOVING_MS);
  }
}

function lookIn(ms) {
  clearTimeout(next);
  next = setTimeout(look, ms);
}

function lost(error) {
  isQuiet = true;
  if (isForbidden(error) || (error instanceof Refused && error.status === 401)) askForToken(error);
  else drawLost(error, cluster, lastContact);
}

function askForToken(refusal) {
  say($('token-problem'), refusal.hadToken ? `The node refuses your token. ${refusal.message}` : '');
  if (!$('token-form').hidden) return;
  cluster = null;
  consumers = new ConsumerHealth(); // the next token may read others
  route();
  $('token-form').hidden = false;
  $('token').focus();
}

function take(now) {
  const before = cluster;
  cluster = now;
  lastContact = new Date();
  rights = new Rights(now.caller?.roles);
  $('token-form').hidden = true;
  if (before === null || isPassive(before) !== isPassive(now)) route();
  show();
  askPrimary(); // does not wait: the primary may hang
  if (now.primary && !now.readOnlyReason) consumers.refresh(rights);
  const positions = (state) => JSON.stringify(state && nodesOf(state).map(({ holds }) => holds));
  isQuiet = $('cluster-view').hidden || positions(before) === positions(now);
}

async function askPrimary() {
  if (isAsking || cluster.role === 'PRIMARY' || !cluster.primary) return;
  isAsking = true;
  ofPrimary = await json('api/v1/cluster/primary').catch(() => null);
  isAsking = false;
  if (ofPrimary && cluster) show();
}

function show() {
  const isPresent = ofPrimary?.role === 'PRIMARY' && ofPrimary.url === cluster.primary && ofPrimary.epoch === cluster.epoch;
  const told = isPresent && cluster.role !== 'PRIMARY' ? ofPrimary : null; // the page of a primary does not renew that state
  const nodes = nodesOf(cluster, told);
  say($('summary'), `${host(cluster.url)} · ${cluster.logId ? `log ${cluster.logId}` : 'no log yet'} · version ${cluster.version}`);
  drawTrouble(told ?? cluster);
  drawHealth(told ?? cluster, nodes, consumers.summary);
  drawCaller(cluster.caller);
  appended.show(cluster, nodes, cluster.role === 'PRIMARY' || told !== null);
  views.overview.draw(told ?? cluster);
  views.entries.draw(cluster);
  views.cluster.draw(cluster, told, nodes, appended.last?.offset ?? null);
}

function drawCaller(caller) {
  $('caller').hidden = !caller;
  if (!caller) return;
  say($('caller').querySelector('bdi'), caller.name);
  const hasEnded = Date.parse(caller.expires) < Date.now();
  say($('expires'), `${hasEnded ? 'expired' : 'valid until'} ${time(caller.expires)}`);
  $('expires').className = hasEnded ? 'bad' : '';
  say($('roles'), `Roles: ${caller.roles.join(', ')}`);
}

/** Shows the view of the address; none while the node refuses the token. */
function route() {
  const { view, parameters } = current(cluster?.caller ? 'entries' : 'cluster');
  $('confirm').close();
  entitle('subject', parameters.name || $(`to-${view}`).textContent);
  for (const name of VIEWS) {
    const isShown = cluster !== null && name === view;
    views[name].hide();
    $(`${name}-view`).hidden = !isShown;
    $(`to-${name}`).setAttribute('aria-current', isShown ? 'page' : 'false');
    if (isShown) views[name].show(parameters, rights);
  }
  say($('skip-to-view'), view === 'entries' ? 'Skip to the entries' : 'Skip to the view');
  for (const part of ['health', 'caller']) $(part).hidden ||= cluster === null;
  appended.offer(cluster !== null && !isPassive(cluster) && rights.maySome('writer'), parameters.stream);
}

$('token-form').addEventListener('submit', (event) => {
  event.preventDefault();
  useToken(field('token').value);
  field('token').value = '';
  lookIn(0);
});
$('forget').addEventListener('click', () => {
  useToken('');
  location.reload();
});
for (const skip of document.querySelectorAll('.skip')) {
  skip.addEventListener('click', (event) => {
    event.preventDefault(); // the address stays
    if ($('entries-view').hidden || !focusFirstRow()) document.querySelector('main').focus();
  });
}
addEventListener('hashchange', () => {
  route();
  if (cluster) show();
});

if (AbortSignal.timeout) look();
else {
  $('may-be-lost').hidden = false;
  say($('may-be-lost'), 'This browser is too old for the console, which needs Safari 16, Firefox 100 or Chrome 103.');
}
