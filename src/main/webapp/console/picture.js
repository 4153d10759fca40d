// The picture of the log: a row for each node, filled as far as the node holds it.

import { element, host, list, number, say } from './page.js';
import { Scale } from './scale.js';

/** The smallest width of a box, in pixels. */
const BOX_PX = 14;

export class Picture {
  constructor(place) {
    this.place = place;
    this.rows = place.querySelector('ol');
    this.scale = new Scale();
  }

  /**
   * @param nodes as nodesOf() gives them
   * @param runs of epochs, as Epochs.runs() gives them
   * @param mine the offset of the entry to follow; null for none
   */
  draw(cluster, nodes, runs, mine) {
    const { start, end, committed } = cluster;
    const width = this.rows.querySelector('.track')?.clientWidth ?? 600;
    this.scale.follow(cluster, width > 40 * BOX_PX ? 40 : 20, performance.now() / 1000);
    const { scale } = this;
    set(this.place, { older: scale.older, boxes: scale.boxes, end: scale.at(end), committed: scale.at(committed) });
    list(this.rows, nodes, emptyRow, (row, node) => this.fill(row, node, cluster, runs, mine));
    for (const [name, text] of Object.entries({
      start: `start ${number.format(start)}`,
      end: `end ${number.format(end)}`,
      committed: `committed ${number.format(committed)}`,
      legend: `One box is ${scale.each === 1 ? 'one entry' : `${number.format(scale.each)} entries`}, one shade one epoch.${scale.older ? ' Left of the gap: all older entries, to scale.' : ''}`,
    })) say(this.place.querySelector(`.${name}`), text);
  }

  fill(row, node, { start, end }, runs, mine) {
    row.className = `node ${node.state}`;
    const [name, says, track, holds] = row.children;
    const [link, self] = name.children;
    say(link, host(node.url));
    if (node.isSelf) link.removeAttribute('href');
    else link.href = node.url;
    say(self, node.isSelf ? 'this node' : '');
    say(says, node.says);
    const isKnown = node.holds !== undefined;
    const behind = isKnown ? Math.max(0, end - node.holds) : 0;
    say(holds, !isKnown ? '' : behind && (node.state !== 'good' || node.isLearner) ? `${number.format(behind)} behind` : `up to ${number.format(node.holds)}`);
    const parts = isKnown ? [
      ...runs.map(({ from, shade }, i) => ({ kind: shade, from, to: Math.min(node.holds, runs[i + 1]?.from ?? Infinity) })),
      { kind: 'lacks', from: Math.max(start, node.holds), to: end },
      ...(mine === null ? [] : [{ kind: node.holds > mine ? 'mine held' : 'mine', from: mine, to: mine + 1 }]),
    ].filter(({ from, to }) => from < to) : [];
    list(track.firstChild, parts, () => element('i'), (part, { kind, from, to }) => {
      part.className = kind;
      set(part, { from: this.scale.at(from), to: this.scale.at(to) });
    });
  }
}

function emptyRow() {
  const row = element('li');
  const name = element('h3');
  name.append(element('a'), ' ', element('small'));
  const track = element('div', 'track');
  track.append(element('div', 'cells'));
  track.ariaHidden = 'true';
  row.append(name, element('p', 'says'), track, element('p', 'holds'));
  return row;
}

function set(place, values) {
  for (const [name, value] of Object.entries(values)) place.style.setProperty(`--${name}`, value);
}
