// The view "Consumers": a table of all, or one consumer with its failing and failed entries. The node decides; this view only asks.

import { address } from './address.js';
import { json, post, Refused } from './api.js';
import { $, digits, element, field, labelledRow, list, number, say, span, time } from './page.js';
import { ask, showFailedPreview } from './question.js';
import { followRetry } from './retry-outcome.js';
import { Rights } from './rights.js';

/**
 * An entry in an answer of /api/v1/consumers.
 * @typedef {{ offset?: number, stream?: string, timestamp?: number, attempts?: number, error?: string, retrying?: boolean, record?: number }} Entry
 */

/**
 * @typedef {object} Consumer
 * @property {string} name
 * @property {string[]} problems
 * @property {string} [streams] missing for an invalid position, as are the following ones
 * @property {number} [position]
 * @property {string} [owner]
 * @property {{ count: number, complete: boolean, oldest?: Entry }} [unread] missing if the token may not read the streams
 * @property {Entry[]} [failing]
 * @property {number} [failed]
 * @property {boolean} [retrying]
 * @property {boolean} [mayHaveLost]
 * @property {Entry[]} [failedEntries]
 * @property {number} [end]
 */

const PERIOD_MS = 2000;
const MAX_CONSUMERS = 200;

export class ConsumersView {
  #rights = new Rights();
  #name = '';

  /** Counts the calls of show and hide, so that an earlier refresh ends. */
  #visits = 0;

  /** @type {Consumer | undefined} the one that is shown alone */
  #one;

  /** The consumers that the table has last shown with a problem. */
  #problems = '';
  #problemsChanged;

  /** @param {() => void} problemsChanged */
  constructor(problemsChanged) {
    this.#problemsChanged = problemsChanged;
    $('retry').addEventListener('click', () => this.#askRetry(entries(this.#one.failed), {}));
    $('dismiss').addEventListener('click', () => {
      const { failed, end } = this.#one;
      this.#askDismiss(failed ? entries(failed) : 'the loss', { before: end });
    });
    $('skip').addEventListener('click', () => this.#askSetAside(this.#one.unread.oldest.offset));
    onButton($('failing'), (offset) => this.#askSetAside(offset));
    onButton($('failed'), (offset, button) => (button.classList.contains('retry')
      ? this.#askRetry(`entry ${offset}`, { offsets: [offset] }) : this.#askDismiss(`entry ${offset}`, { offsets: [offset] })));
    $('rewind').addEventListener('submit', (event) => {
      event.preventDefault();
      this.#askRewind().catch((error) => showFailedPreview(error, $('changed')));
    });
  }

  /**
   * @param {string} what
   * @param {string} effect
   * @param {string} route
   * @param {object} body
   * @param {Parameters<typeof ask>[0]['follow']} [follow]
   */
  #ask(what, effect, route, body, follow) {
    const { name } = this.#one;
    ask({ what, effect, run: () => post(`${path(name)}/${route}`, body), follow }, $('changed'));
  }

  /** @param {number} offset */
  #askSetAside(offset) {
    this.#ask(`Set entry ${offset} aside`, `${this.#one.name} continues without this entry, so later entries of its stream overtake it. `
      + 'The entry is listed as a failed one. A retry delivers it after those entries.', 'set-aside', { offset });
  }

  /**
   * @param {string} which
   * @param {{ offsets?: number[] }} body
   */
  #askRetry(which, body) {
    const before = this.#one;
    const { name, owner, position, failedEntries } = before;
    const offsets = body.offsets ?? failedEntries.map(({ offset }) => offset);
    const isRetried = (/** @type {number} */ offset) => offsets.includes(offset) || (!body.offsets && offset < position);
    const effect = `${name} handles ${which} again, before any other entry${owner ? '' : ', once an instance runs'}. An entry that fails again is set aside again.`;
    this.#ask(`Retry ${which}`, effect, 'retry', body, (tell, result) => (result.entries > 0 ? followRetry(path(name), before, isRetried, tell)
      : tell('bad', ': nothing was retried, because no dead letter is left; they were trimmed, erased or closed meanwhile')));
  }

  /**
   * @param {string} which
   * @param {object} body
   */
  #askDismiss(which, body) {
    const { name } = this.#one;
    this.#ask(`Dismiss ${which}`, `The consumer ${name} never handles what you dismiss, and no alert shows that any more. `
      + `The records stay in failed:${name}.`, 'dismiss', body);
  }

  async #askRewind() {
    const [offset, at] = [digits(field('rewind-offset').value), field('rewind-time').value];
    if ((offset === '') === (at === '')) throw new Error('Give either an offset or a time');
    const { name } = this.#one;
    const target = offset ? { to: Number(offset) } : { since: new Date(at).toISOString() };
    const visit = this.#visits;
    const { position, before, passed } = await post(`${path(name)}/rewind`, { ...target, dryRun: true });
    if (visit !== this.#visits) return; // the page shows another consumer by now
    const effect = position <= before.position ? `${name} handles all its entries from there on again, also those that it has handled.`
      : `The consumer ${name} never handles its entries from offset ${before.position} to before ${position}`
        + `${passed ? `; that passes ${counted(passed, 'unhandled ')}` : ''}. To skip only one entry, set it aside instead.`;
    this.#ask(`Move ${name} to offset ${position}`, effect, 'rewind', { to: position });
  }

  /**
   * @param {Record<string, string>} parameters
   * @param {Rights} rights
   */
  async show({ name = '' }, rights) {
    const visit = ++this.#visits;
    [this.#name, this.#rights] = [name, rights];
    $('consumer').hidden = true;
    $('consumers-table').hidden = true;
    say($('changed'), '');
    /** @type {HTMLFormElement} */ ($('rewind')).reset();
    say($('consumers-state'), rights.maySome('reader') ? 'Loading …' : 'Your token may not read consumers');
    while (visit === this.#visits && rights.maySome('reader')) {
      try {
        if (!document.hidden) await this.#refresh(visit);
      } catch (error) {
        if (visit === this.#visits) say($('consumers-state'), `Not up to date: ${error.message}`);
      }
      await new Promise((done) => setTimeout(done, PERIOD_MS));
    }
  }

  hide() {
    this.#visits++;
  }

  /** @returns {Promise<{ consumers: Consumer[], next?: string }>} */
  async #read() {
    if (!this.#name) return json(`api/v1/consumers?limit=${MAX_CONSUMERS}`);
    try {
      return { consumers: this.#rights.may('reader', `consumer:${this.#name}`) ? [await json(path(this.#name))] : [] };
    } catch (error) {
      if (error instanceof Refused && error.type.endsWith('no-such-consumer')) return { consumers: [] };
      throw error;
    }
  }

  /** @param {number} visit */
  async #refresh(visit) {
    const { consumers, next } = await this.#read();
    if (visit !== this.#visits) return;
    list($('consumers-table').querySelector('tbody'), consumers, row, fill);
    $('consumers-table').hidden = consumers.length === 0;
    const troubled = consumers.filter(({ problems }) => problems.length > 0).map(({ name }) => name).join();
    if (troubled !== this.#problems) this.#problemsChanged();
    this.#problems = troubled;
    const none = this.#name ? `There is no consumer ${this.#name}` : 'The log has no consumer';
    say($('consumers-state'), consumers.length === 0 ? `${none}${this.#rights.has('log-reader') ? '' : ' that your token may read'}.`
      : next ? `The first ${MAX_CONSUMERS}; "replicated-log consumers" lists all.` : '');
    this.#one = this.#name ? consumers[0] : undefined;
    $('consumer').hidden = !this.#one?.streams;
    if (this.#one?.streams) this.#drawOne(this.#one);
  }

  /** @param {Consumer} consumer */
  #drawOne({ name, unread, failing, failed, failedEntries = [], retrying, mayHaveLost }) {
    const mayChange = this.#rights.may('writer', `consumer:${name}`);
    const maySetAside = mayChange && this.#rights.may('writer', `failed:${name}`) && unread !== undefined;
    $('failing-title').hidden = failing.length === 0;
    list($('failing'), failing, () => item(['set-aside', 'Set aside …']), (place, entry) => fillItem(place, entry, stillFails(entry), maySetAside));

    // While another entry fails or is retried, the oldest unread one is not the cause.
    $('unread').hidden = !unread?.oldest || failing.length > 0 || retrying;
    if (unread?.oldest) point($('unread').querySelector('a'), unread.oldest, 'entry');
    $('skip').hidden = !maySetAside;

    say($('failed-title'), failed === 0 ? 'No entry is set aside' : `${entries(failed)}${failed > failedEntries.length ? `; ${failedEntries.length} are listed` : ''}`);
    list($('failed'), failedEntries, () => item(['retry', 'Retry …'], ['dismiss', 'Dismiss …']), (place, entry) => fillItem(place, entry, wasSetAside(entry), mayChange));
    $('retry').hidden = !mayChange || failed === 0;
    $('dismiss').hidden = !mayChange || (failed === 0 && !mayHaveLost);
    $('rewind').hidden = !mayChange;
    $('may-not-change').hidden = maySetAside;
    say($('may-not-change'), mayChange ? 'To set an entry aside, a token must also read the streams of this consumer.'
      : `To retry, dismiss or rewind, a token needs the role log-consumer:${name}.`);
  }
}

/** @param {string} name the names . and .. would disappear from the URL */
function path(name) {
  return `api/v1/consumers/${/^\.{1,2}$/.test(name) ? 'consumer:' : ''}${encodeURIComponent(name)}`;
}

/**
 * @param {HTMLElement} place
 * @param {(offset: number, button: HTMLElement) => void} act
 */
function onButton(place, act) {
  place.addEventListener('click', ({ target }) => {
    if (target instanceof HTMLButtonElement) act(Number(target.closest('li').dataset.offset), target);
  });
}

/** @param {number} count */
function entries(count) {
  return `${number.format(count)} failed ${count === 1 ? 'entry' : 'entries'}`;
}

/** @param {{ count: number, complete: boolean }} some */
function counted({ count, complete }, kind = '') {
  return `${complete ? '' : 'at least '}${number.format(count)} ${kind}${count === 1 ? 'entry' : 'entries'}`;
}

function row() {
  const made = labelledRow(['Problem', 'Lag', 'Failed', 'Streams', 'Position', 'Owner']);
  for (const i of [0, 3, 4]) made.children[i].append(element('a'));
  return made;
}

/**
 * @param {HTMLElement} place
 * @param {Consumer} consumer
 */
function fill(place, { name, problems, streams, position, owner, unread, failed }) {
  const trouble = problems.join('; ');
  const texts = streams
    ? [name, trouble || 'none', lag(unread), failed ? number.format(failed) : '', streams, String(position), owner ?? 'none']
    : [name, trouble, '', '', '', '', ''];
  texts.forEach((text, i) => say(place.children[i].querySelector('a') ?? place.children[i], text));
  const [own, failures, selection] = place.querySelectorAll('a');
  own.href = failures.href = address('consumers', { name });
  selection.href = address('entries', { stream: streams ?? '' });
  for (const one of [failures, selection]) one.hidden = one.textContent === '';
  place.children[1].classList.toggle('warn', trouble !== '');
}

/** @param {Consumer['unread']} unread */
function lag(unread) {
  if (!unread) return 'the token may not read its streams';
  return unread.oldest ? `${span(Date.now() - unread.oldest.timestamp)} behind, ${counted(unread)}` : unread.complete ? 'none' : 'searching …';
}

/** @param {[string, string][]} buttons the class and the text of each */
function item(...buttons) {
  const tools = element('div', 'tools');
  tools.append(element('a'), element('span', 'soft'), ...buttons.map(([kind, text]) => Object.assign(element('button', kind, text), { type: 'button' })));
  const made = element('li');
  made.append(tools, element('pre'));
  return made;
}

/**
 * @param {HTMLElement} place
 * @param {Entry} entry
 * @param {string} state
 * @param {boolean} mayChange
 */
function fillItem(place, entry, state, mayChange) {
  place.dataset.offset = String(entry.offset);
  point(place.querySelector('a'), entry, 'Entry');
  say(place.querySelector('span'), state);
  say(place.querySelector('pre'), explained(entry.error));
  for (const button of place.querySelectorAll('button')) {
    button.hidden = !mayChange || entry.offset === undefined;
    button.setAttribute('aria-label', button.textContent.replace('…', `entry ${entry.offset}`));
  }
}

/**
 * @param {HTMLAnchorElement} link
 * @param {Entry} entry
 * @param {string} word
 */
function point(link, { offset, stream, record }, word) {
  say(link, offset === undefined ? `Record ${record} names no entry` : `${word} ${offset}${stream ? ` of ${stream}` : ''}`);
  if (stream) link.href = address('entries', { stream, offset });
  else link.removeAttribute('href');
}

/** @param {string | undefined} error */
function explained(error) {
  if (error === undefined) return 'The error is not known here; the output of the instance has it.';
  return error.startsWith('the program ') ? `${error}. What it has printed is in the output of "replicated-log consume".` : error;
}

/** @param {Entry} entry */
function stillFails({ attempts }) {
  return attempts === 0 ? 'waits for its handler' : `has failed ${attempts === 1 ? 'once' : `${number.format(attempts)} times`}`;
}

/** @param {Entry} entry */
function wasSetAside({ timestamp, attempts, retrying }) {
  const tried = attempts > 0 ? ` after ${attempts} ${attempts === 1 ? 'attempt' : 'attempts'}` : '';
  return `was set aside at ${time(timestamp)}${tried}${retrying ? ', and waits for its retry' : ''}`;
}
