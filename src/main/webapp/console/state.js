// The primary, and problems that need attention.

import { Refused } from './api.js';
import { $, element, entitle, host, list, number, say, span } from './page.js';
import { hasRival, isPassive, lag, siteTrouble } from './sites.js';

/** Why this node has no primary although the log may have one; null if it should have one. */
function apart(cluster) {
  const { primary, state, logId, site, members, url, readOnlyReason } = cluster;
  if (primary) return null;
  if (isPassive(cluster)) {
    const trouble = siteTrouble(site);
    const others = site.other.map((node) => node.url);
    if (site.role === 'FENCED') return { state: 'bad', title: 'Fenced site', why: `It accepts no more appends${trouble && `; ${trouble}`}. The other site:`, others };
    if (trouble) return { state: 'warn', title: 'Standby site, not following', why: `${trouble}. If the active site is lost, run site takeover here. The other site:`, others };
    return { state: 'good', title: 'Standby site', why: `Its lag is ${lag(site.lagSeconds)}. Appends, consumers and rules need the active site:`, others };
  }
  const others = members.filter((other) => other !== url);
  if (state === 'removed') return { state: 'warn', title: 'Not a member', why: 'This node gets no new entries. For the state of the log, ask a member:', others };
  return logId ? null : { state: 'warn', title: 'No log yet', why: `No primary has called this node${readOnlyReason ? `: ${readOnlyReason}` : ''}`, others };
}

/** Shows the primary, and whether every entry is stored on a majority. */
export function drawPrimary(cluster) {
  const { role, primary, leadership: [last], epoch, quorum, nodes, end, committed } = cluster;
  const place = apart(cluster);
  if (place) {
    say($('lead'), place.title);
    return say($('epoch'), '');
  }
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
 * @param {{ url: string, state: string }[]} nodes
 * @param {import('./consumer-health.js').Health | null} consumers
 */
export function drawHealth(cluster, nodes, consumers) {
  const { primary, readOnlyReason, stalledSeconds, site } = cluster;
  const place = apart(cluster);
  const ill = nodes.filter(({ state }) => state === 'bad' || state === 'warn');
  const isKnown = consumers && nodes.every(({ state }) => state !== 'unknown');
  if (place) showHealth({ state: nodes.some(({ isSelf, state }) => isSelf && state === 'bad') ? 'bad' : place.state, text: place.title });
  else if (!primary || readOnlyReason) showHealth({ state: 'bad', text: primary ? 'Read-only' : 'No primary' });
  else if (stalledSeconds) showHealth({ state: 'bad', text: 'Commits nothing' });
  else if (hasRival(site)) showHealth({ state: 'bad', text: 'Both sites are active', title: site.problem });
  else if (ill.length > 0) showHealth({ state: 'warn', text: `${ill.map(({ url }) => host(url)).join(', ')} ${ill.length === 1 ? 'is' : 'are'} not healthy` });
  else if (siteTrouble(site)) showHealth({ state: 'warn', text: 'The standby site has a problem', title: siteTrouble(site) });
  else if (cluster.rules?.waiting.length > 0 && consumers?.state !== 'warn') showHealth({ state: 'warn', text: 'A change of the rules waits', href: '#rules' });
  else showHealth(isKnown ? consumers : { state: 'soft', text: 'Checking …' });
}

function showHealth({ state, text, href = '#cluster', title = '' }) {
  Object.assign($('health'), { className: state, hidden: false, href, title });
  say($('health'), text);
}

/** Shows the problems that the node reports. */
export function drawTrouble(cluster) {
  const { url, primary, members, readOnlyReason, stalledSeconds, mayBeLost } = cluster;
  const place = apart(cluster);
  const why = `Appends are refused${readOnlyReason ? `: ${readOnlyReason}` : ''}`;
  if (place) warn(place.title, place.why, place.others, place.state);
  else if (!primary) warn('No primary', why, members.filter((other) => other !== url));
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
function warn(title, why, elsewhere, state = 'bad') {
  const [loud, more, others] = $('trouble').children;
  entitle('alarm', state === 'bad' ? title.toUpperCase() : title);
  $('trouble').classList.toggle('calm', state !== 'bad');
  $('trouble').hidden = !title;
  say(loud, title);
  say(more, title && why);
  list(others, elsewhere, () => element('a'), (link, url) => {
    link.href = `${url}/${location.hash}`;
    say(link, host(url));
  });
}
