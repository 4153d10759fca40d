// The changes of the primary and of the members that this node knows, and the nodes that do not answer the primary.

import { element, host, list, say, time } from './page.js';

const BECAME = { learner: 'was added as a learner', member: 'became a member', removed: 'was removed' };

/** The newest change comes first. A primary has the shade of its epoch in the picture. */
export function drawEvents(place, { leadership, membership }, { secondaries = [] }, runs) {
  const events = [
    ...leadership.map(({ at, epoch, primary }) => ({
      at, text: primary ? `${host(primary)} became the primary` : 'No primary', title: primary ? `epoch ${epoch}` : '',
      className: primary ? runs.find((run) => run.epoch === epoch)?.shade ?? '' : 'bad',
    })),
    ...membership.map(({ at, url, state }) => ({ at, text: `${host(url)} ${BECAME[state]}`, title: '', className: '' })),
    ...secondaries.filter(({ unhealthySince }) => unhealthySince)
      .map(({ url, unhealthySince: at }) => ({ at, text: `${host(url)} stopped answering`, title: '', className: 'bad' })),
  ].sort((one, other) => new Date(other.at) - new Date(one.at));
  list(place, events, emptyEvent, (item, { at, text, title, className }) => {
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
