// Appends a message, and shows which nodes have stored it.

import { json, Refused } from './api.js';
import { copy, quoted } from './curl.js';
import { $, element, host, list, number, offer, say } from './page.js';

/** Less than the limit for an answer. */
const STORED_WITHIN_MS = 4000;

export class Append {
  /** @param sent is called after each append */
  constructor(sent) {
    [this.line, this.nodes] = $('appended').children;
    /** The last stored append; null before the first. */
    this.last = null;
    this.cluster = null;
    this.stream = '';
    /** The message and stream of an append that has not succeeded, and its idempotency key. */
    this.attempt = null;
    this.isSending = false;
    const draft = () => ({ message: $('message').value, stream: $('append-stream').value || undefined, w: Number($('w').value) });
    $('open-append').addEventListener('click', () => this.open($('append').hidden));
    $('append-form').addEventListener('submit', async (event) => {
      event.preventDefault();
      if (this.isSending) return;
      this.isSending = true;
      const sending = draft();
      if (await this.send(sending, this.cluster) && $('message').value === sending.message) $('message').value = '';
      this.isSending = false;
      sent();
    });
    $('append-curl').addEventListener('click', () => {
      copy($('append-form').querySelector('.command'), 'api/v1/append', '--json', quoted(JSON.stringify(draft())));
    });
  }

  /** @param stream the one that the page shows */
  offer(mayWrite, stream = '') {
    const shown = stream.endsWith('*') ? '' : stream;
    if (shown !== this.stream) $('append-stream').value = shown;
    this.stream = shown;
    $('open-append').hidden = !mayWrite;
    if (!mayWrite) this.open(false);
  }

  open(isOpen) {
    $('append').hidden = !isOpen;
    $('open-append').setAttribute('aria-expanded', String(isOpen));
    if (!isOpen) return;
    $('append-stream').value = this.stream;
    $('message').focus();
  }

  /**
   * @param draft the message, its stream and w, as the node takes them
   * @return whether the message was stored
   */
  async send(draft, { role, epoch }) {
    this.tell('', 'Appending …');
    this.last = null;
    const content = JSON.stringify([draft.message, draft.stream]);
    if (this.attempt?.content !== content) this.attempt = { content, key: crypto.getRandomValues(new Uint32Array(4)).join('-') };
    try {
      const { offset, acks } = await json('api/v1/append', {
        method: 'POST',
        headers: { 'Content-Type': 'application/json', 'Idempotency-Key': this.attempt.key },
        body: JSON.stringify({ ...draft, timeoutMs: role === 'PRIMARY' ? 0 : STORED_WITHIN_MS }),
      });
      this.last = { offset, w: draft.w, acks, epoch, isOver: false };
      this.attempt = null;
      return true;
    } catch (e) {
      this.attempt.isInDoubt ||= !(e instanceof Refused && e.appended === 'no');
      this.tell('bad', this.attempt.isInDoubt
        ? `Unknown outcome${e instanceof Refused ? ` (${e.message})` : ''}: send the same message again, and it is stored only once`
        : `Refused: ${e.message}`);
      return false;
    }
  }

  /**
   * Shows the nodes that have stored the append.
   * @param knowsAll false without the primary's state; this node then knows only itself and a majority
   */
  show(cluster, nodes, knowsAll) {
    this.cluster = cluster;
    const members = Math.max(1, cluster.members.length);
    const concerns = Array.from({ length: members }, (_, i) => [i + 1, i === 0 ? '1 node, the primary' : `${i + 1} nodes`]);
    offer($('w'), concerns, Math.floor(members / 2) + 1);
    const { last } = this;
    if (last === null || last.isOver) return;
    const name = `Entry ${number.format(last.offset)}`;
    const isCommitted = cluster.committed > last.offset;
    if (cluster.epoch !== last.epoch && !isCommitted) {
      this.tell('warn', `${name}: the primary has changed since; check whether the entry is still there`);
      return;
    }
    const known = nodes.filter((node) => node.isSelf || knowsAll)
      .map(({ url, holds }) => [host(url), holds > last.offset]);
    const holders = knowsAll ? known : [...known, ['a majority', isCommitted]];
    const held = Math.max(last.acks, known.filter(([, holds]) => holds).length);
    this.tell(held >= last.w ? 'good' : '', `${name}: stored on ${held > last.w ? `${held} nodes, ${last.w} requested` : `${held} of ${last.w} requested nodes`}`, holders);
    last.isOver = knowsAll && holders.every(([, holds]) => holds);
  }

  tell(state, text, holders = []) {
    this.line.className = `state ${state}`;
    say(this.line, text);
    list(this.nodes, holders, () => element('li'), (item, [name, holds]) => {
      item.className = holds ? 'holds' : '';
      say(item, `${name} ${holds ? 'has stored it' : 'not yet'}`);
    });
  }
}
