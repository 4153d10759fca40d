// The changes of the primary and of the members that this node knows, and the nodes that do not answer the primary.

import { element, host, list, say, time } from './page.js';

const BECAME = { learner: 'was added as a learner', member: 'became a member', removed: 'was removed' };

/** A transfer of leadership has a shorter gap, which is no outage. */
const OUTAGE_MS = 1000;

/** The outages that this page has seen, by node and time. The primary reports only the present ones. */
const outages = new Map();
const MAX_OUTAGES = 20;

/**
 * A node knows when it became the primary itself. Of another primary, it knows only when it heard of that one.
 * @param {string} self
 * @param {{ at: string, epoch: number, primary?: string }[]} leadership the newest first
 * @param {boolean} isElsewhere the primary belongs at another site now
 * @param {{ epoch: number, shade: string }[]} runs
 */
function primaries(self, leadership, isElsewhere, runs) {
  const changes = leadership.filter(({ at, primary }, i) => primary || i === 0 || Date.parse(leadership[i - 1].at) - Date.parse(at) >= OUTAGE_MS)
    .filter(({ primary }, i, all) => primary === self || primary !== all[i + 1]?.primary);
  return changes.map(({ at, epoch, primary }, i) => {
    const before = changes.slice(i + 1).find((change) => change.primary)?.primary;
    if (!primary && isElsewhere && i === 0) return { at, text: 'The last primary at this site ended; it is now the standby' };
    if (!primary) return { at, className: 'bad', text: `No primary known${before ? ` after ${host(before)}` : ''}` };
    const instead = before && before !== primary ? ` instead of ${host(before)}` : '';
    const text = `${primary === self ? `${host(primary)} became the primary` : `This node began to follow ${host(primary)}`}${instead}`;
    return { at, text, title: `epoch ${epoch}`, className: runs.find((run) => run.epoch === epoch)?.shade };
  });
}

/** The newest change comes first. A primary has the shade of its epoch in the picture. */
export function drawEvents(place, cluster, { secondaries = [] }, runs) {
  const { url: self, leadership, membership } = cluster;
  for (const { url, unhealthySince: at } of secondaries.filter(({ unhealthySince }) => unhealthySince)) outages.set(`${url} ${at}`, { url, at });
  for (const old of [...outages.keys()].slice(0, -MAX_OUTAGES)) outages.delete(old);
  const events = [
    ...primaries(self, leadership, cluster.site?.role === 'STANDBY', runs),
    ...membership.map(({ at, url, state }) => ({ at, text: `${host(url)} ${BECAME[state]}` })),
    ...[...outages.values()].map(({ url, at }) => ({ at, text: `${host(url)} stopped answering`, className: 'bad' })),
  ].sort((one, other) => new Date(other.at) - new Date(one.at));
  list(place, events, emptyEvent, (item, { at, text, title = '', className = '' }) => {
    const [shade, when, what] = item.children;
    shade.className = className;
    what.className = className === 'bad' ? 'bad' : '';
    item.title = title;
    when.dateTime = at;
    say(when, time(at));
    say(what, text);
  });
}

function emptyEvent() {
  const item = element('li');
  item.append(element('i'), element('time'), element('span'));
  return item;
}
