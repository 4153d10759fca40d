// Both sites with their lag, and the forks of the log. A switch or takeover is a command.

import { $, element, host, labelledRow, list, number, say, span } from './page.js';

/** @typedef {{ url: string, role?: string, committed?: number, lagSeconds?: number, problem?: string }} Node */
/** @typedef {{ role: string, lagSeconds?: number, problem?: string, other: Node[] }} Site */

/** As in the alert ReplicatedLogStandbyBehind. */
const BEHIND_SECONDS = 60;

/** @type {Record<string, string>} */
const ROLES = { ACTIVE: 'active', STANDBY: 'standby', FENCED: 'fenced', EMPTY: 'without a log' };

/** Returns whether the primary belongs at another site. @param {{ site?: Site }} cluster */
export function isPassive({ site }) {
  return site?.role === 'STANDBY' || site?.role === 'FENCED';
}

/** Returns whether a node of the other site answers, and takes appends for another log. @param {Site | undefined} site */
export function hasRival(site) {
  return site?.role === 'ACTIVE' && Boolean(site.problem) && site.other.some(({ role, problem }) => role === 'ACTIVE' && !problem);
}

/** @param {number | undefined} seconds */
export function lag(seconds) {
  if (seconds === undefined) return 'unknown';
  return seconds < 10 ? `${seconds.toLocaleString(undefined, { maximumFractionDigits: 1 })} s` : span(1000 * seconds);
}

/** Empty while the standby follows the log. @param {Site | undefined} site */
export function siteTrouble(site) {
  if (!site) return '';
  return site.problem ?? (site.lagSeconds < BEHIND_SECONDS ? '' : `the lag is ${lag(site.lagSeconds)}`);
}

/** @param {{ url: string, committed: number, site?: Site, forks?: { logId: string, offset: number }[] }} cluster */
export function drawSites({ url, committed, site, forks = [] }) {
  $('sites').hidden = !site && forks.length === 0;
  $('sites-table').hidden = !site;
  say($('sites-title'), site ? `This site is ${site.role === 'STANDBY' ? 'a ' : ''}${ROLES[site.role]}` : 'Forks');
  const trouble = siteTrouble(site);
  $('site-lag').className = trouble ? 'warn' : 'soft';
  say($('site-lag'), site ? `Lag of ${site.role === 'ACTIVE' ? 'the standby' : 'this node'}: ${lag(site.lagSeconds)}${site.problem ? `; ${site.problem}` : ''}` : '');
  const own = site && { url, committed, role: site.role, lagSeconds: site.role === 'ACTIVE' ? undefined : site.lagSeconds };
  list($('sites-table').querySelector('tbody'), site ? [own, ...site.other] : [], emptyRow, fill);
  list($('forks'), [...forks].reverse(), () => element('li'), (item, { logId, offset }) => {
    say(item, `Forked from log ${logId} at offset ${number.format(offset)}: its entries from there on are not in this log.`);
  });
}

function emptyRow() {
  const made = labelledRow(['Site', 'Committed', 'Lag', 'Problem']);
  made.firstElementChild.append(element('a'));
  return made;
}

/**
 * @param {HTMLElement} place
 * @param {Node} node
 */
function fill(place, { url, role, committed, lagSeconds, problem }) {
  const link = place.querySelector('a');
  link.href = `${url}/#cluster`;
  say(link, host(url));
  const texts = [ROLES[role], committed === undefined ? '' : number.format(committed), lagSeconds === undefined ? '' : lag(lagSeconds), problem];
  texts.forEach((text, i) => say(place.children[i + 1], text));
  place.lastElementChild.classList.add('warn');
}
