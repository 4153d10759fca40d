// The primary, and problems that need attention.

import { Refused } from './api.js';
import { $, element, entitle, host, list, number, say, span } from './page.js';

/** Shows the primary, and whether every entry is stored on a majority. */
export function drawPrimary({ role, primary, leadership: [last], epoch, quorum, nodes, end, committed }) {
  say($('lead'), primary ? `${host(primary)} is the primary` : 'No primary');
  say($('epoch'), [
    last && (role === 'PRIMARY' || !primary) && `for ${span(Date.now() - new Date(last.at))}`,
    primary && `epoch ${epoch}`,
    quorum && `${quorum.healthy} of ${nodes} nodes are healthy, ${quorum.required} needed`,
    end > 0 && (committed >= end ? 'every entry is stored on a majority' : `${number.format(end - committed)} entries are not on a majority yet`),
  ].filter(Boolean).join(' · '));
}

/**
 * Sums up the health of the log, for the header. A problem of the nodes comes first.
 * @param {{ primary?: string, readOnlyReason?: string, stalledSeconds?: number }} cluster
 * @param {{ url: string, state: string }[]} nodes
 * @param {import('./consumer-health.js').Health | null} consumers
 */
export function drawHealth({ primary, readOnlyReason, stalledSeconds }, nodes, consumers) {
  const ill = nodes.filter(({ state }) => state === 'bad' || state === 'warn');
  const isKnown = consumers && nodes.every(({ state }) => state !== 'unknown');
  if (!primary || readOnlyReason) showHealth({ state: 'bad', text: primary ? 'Read-only' : 'No primary' });
  else if (stalledSeconds) showHealth({ state: 'bad', text: 'Commits nothing' });
  else if (ill.length > 0) showHealth({ state: 'warn', text: `${ill.map(({ url }) => host(url)).join(', ')} ${ill.length === 1 ? 'is' : 'are'} not healthy` });
  else showHealth(isKnown ? consumers : { state: 'soft', text: 'Checking …' });
}

function showHealth({ state, text, href = '#cluster', title = '' }) {
  Object.assign($('health'), { className: state, hidden: false, href, title });
  say($('health'), text);
}

/** Shows the problems that the node reports. */
export function drawTrouble({ url, primary, members, readOnlyReason, stalledSeconds, mayBeLost }) {
  const why = `Appends are refused${readOnlyReason ? `: ${readOnlyReason}` : ''}`;
  if (!primary) warn('No primary', why, members.filter((other) => other !== url));
  else if (stalledSeconds && !readOnlyReason) warn('The log commits nothing', `Entries have waited for ${stalledSeconds} s without progress`, []);
  else warn(readOnlyReason ? 'Read-only' : '', why, []);
  document.body.classList.remove('stale');
  $('may-be-lost').hidden = !mayBeLost;
  say($('may-be-lost'), mayBeLost ? `Entries may be lost: ${mayBeLost}` : '');
}

/** @param cluster the last state that the node has sent; null if there is none */
export function drawLost(error, cluster, since) {
  const told = since ? ` since ${since.toLocaleTimeString()}; the page shows the state of that time` : '';
  const why = `with this node${told}${error instanceof Refused ? ` (${error.message})` : ''}`;
  warn('No contact', why, (cluster?.members ?? []).filter((other) => other !== cluster.url));
  showHealth({ state: 'bad', text: 'No contact' });
  document.body.classList.add('stale');
}

/** Changes the text only if it differs, so that screen readers read it once. */
function warn(title, why, elsewhere) {
  const [loud, more, others] = $('trouble').children;
  entitle('alarm', title.toUpperCase());
  $('trouble').hidden = !title;
  say(loud, title);
  say(more, title && why);
  list(others, elsewhere, () => element('a'), (link, url) => {
    link.href = `${url}/${location.hash}`;
    say(link, host(url));
  });
}
