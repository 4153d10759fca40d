// The view "Consumers": a table of all, or one consumer with its failed entries and the commands for it.

import { address, link } from './address.js';
import { json } from './api.js';
import { $, element, field, list, number, say, span, time } from './page.js';
import { dismiss, failedRecords, retry, rewind, setAside } from './positions.js';
import { ask } from './question.js';
import { Rights } from './rights.js';
import { Selection } from './selection.js';
import { MAX_CONSUMERS, MAX_COUNTED, Survey } from './survey.js';

/** @typedef {import('./survey.js').Consumer} Consumer */

const PERIOD_MS = 2000;

/** The age from which an unread entry is a problem. */
const BEHIND_MS = 60_000;

export class ConsumersView {
  #survey = new Survey();
  #rights = new Rights();
  #name = '';

  /** Counts the calls of show and hide, so that an earlier refresh ends. */
  #visits = 0;

  /** @type {Consumer | undefined} the one that is shown alone */
  #one;

  /** The listed records of failed entries: their range, and the end of the log when they were read. */
  #listed = { range: '', end: 0 };

  constructor() {
    const act = (/** @type {string} */ what, /** @type {string} */ effect, /** @type {() => Promise<unknown>} */ run) => ask({ what, effect, run }, $('changed'));
    $('retry').addEventListener('click', () => {
      const { name, failed, stored } = this.#one;
      act(`Retry ${entries(failed)}`, `${name} handles the failed entries again, before any other one${stored.owner ? '' : ', once an instance runs'}. `
        + 'An entry that fails again is set aside again.', () => retry(name));
    });
    $('dismiss').addEventListener('click', () => {
      const [{ name, failed }, { end }] = [this.#one, this.#listed];
      act(`Dismiss ${failed ? entries(failed) : 'the loss'}`, `The consumer ${name} never handles these entries, and no alert shows them any more. `
        + `The records stay in failed:${name}.`, () => dismiss(name, end));
    });
    $('skip').addEventListener('click', () => {
      const { name, unread, stored } = this.#one;
      act(`Set entry ${unread.offset} aside`, `${name} continues without this entry of ${unread.stream}. The entry is listed as a failed one, `
        + 'so you can retry it later.', () => setAside(name, unread, stored.generation ?? 0));
    });
    $('rewind').addEventListener('submit', async (event) => {
      event.preventDefault();
      const { name, stored } = this.#one;
      try {
        const to = await target(stored.streams);
        act(`Move ${name} to offset ${to}`, to <= stored.next ? `${name} handles all its entries from there on again, also those that it has handled.`
          : `The consumer ${name} never handles its entries from offset ${stored.next} to before ${to}.`, () => rewind(name, to));
      } catch (error) {
        Object.assign($('changed'), { className: 'state bad', textContent: error.message });
      }
    });
  }

  /**
   * @param {Record<string, string>} parameters
   * @param {Rights} rights
   */
  async show({ name = '' }, rights) {
    const visit = ++this.#visits;
    [this.#name, this.#rights, this.#listed] = [name, rights, { range: '', end: 0 }];
    $('consumer').hidden = true;
    $('consumers-table').hidden = true;
    say($('changed'), '');
    $('failed').replaceChildren();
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

  /** @param {number} visit */
  async #refresh(visit) {
    const consumers = await this.#survey.refresh(this.#rights, this.#name);
    const [one] = this.#name ? consumers : [];
    const failed = one?.stored && one.failedRange !== this.#listed.range && this.#rights.may('reader', `failed:${one.name}`)
      ? await failedRecords(one.name, one.stored.retried ?? 0, MAX_COUNTED) : null;
    const end = failed?.records.length === MAX_COUNTED ? (await json('api/v1/cluster')).committed : failed?.end;
    if (visit !== this.#visits) return;
    list($('consumers-table').querySelector('tbody'), consumers.slice(0, MAX_CONSUMERS), row, fill);
    $('consumers-table').hidden = consumers.length === 0;
    const none = this.#name ? `There is no consumer ${this.#name}` : 'The log has no consumer';
    say($('consumers-state'), consumers.length === 0 ? `${none}${this.#rights.has('log-reader') ? '' : ' that your token may read'}.`
      : consumers.length > MAX_CONSUMERS ? `The first ${MAX_CONSUMERS}; "replicated-log consumers" lists all.` : '');
    this.#one = one;
    $('consumer').hidden = !one?.stored;
    if (failed) {
      this.#listed = { range: one.failedRange, end };
      $('failed').replaceChildren(...failed.records.map(record));
    }
    if (one?.stored) this.#drawOne(one);
  }

  /** @param {Consumer} consumer */
  #drawOne({ name, stored, unread, failed, mayHaveLost }) {
    const mayChange = this.#rights.may('writer', `consumer:${name}`);
    $('unread').hidden = !unread;
    if (unread) {
      const { stream, offset } = unread;
      Object.assign($('unread').querySelector('a'), { href: address('entries', { stream, offset }), textContent: `entry ${offset} of ${stream}` });
    }
    const listed = $('failed').children.length;
    say($('failed-title'), failed === 0 ? 'No entry is set aside' : `${entries(failed)}${failed > listed ? `; ${listed} are listed` : ''}`);
    $('retry').hidden = !mayChange || failed === 0;
    $('dismiss').hidden = !mayChange || (failed === 0 && !mayHaveLost);
    $('skip').hidden = !mayChange || !this.#rights.may('writer', `failed:${name}`) || !stored.owner || stored.serial === 0;
    $('rewind').hidden = !mayChange;
    $('may-not-change').hidden = mayChange;
    say($('may-not-change'), `To retry, dismiss or rewind, a token needs the role log-consumer:${name}.`);
  }
}

/** The offset that the form names, by itself or by a time. @param {string} stream */
async function target(stream) {
  const [offset, at] = [field('rewind-offset').value, field('rewind-time').value];
  if ((offset === '') === (at === '')) throw new Error('Give either an offset or a time');
  if (offset) return Number(offset);
  const since = new Date(at).toISOString();
  return (await json(new Selection({ stream }).path({ since, until: since, limit: 1 }))).next;
}

/** @param {number} count */
function entries(count) {
  return `${number.format(count)} failed ${count === 1 ? 'entry' : 'entries'}`;
}

function row() {
  const made = element('tr');
  made.append(element('th'), ...['Problem', 'Lag', 'Failed', 'Streams', 'Position', 'Owner'].map((label) => {
    const cell = element('td', label.toLowerCase());
    cell.dataset.label = label;
    return cell;
  }));
  made.firstElementChild.setAttribute('scope', 'row');
  for (const i of [0, 3, 4]) made.children[i].append(element('a'));
  return made;
}

/**
 * @param {HTMLElement} place
 * @param {Consumer} consumer
 */
function fill(place, consumer) {
  const { name, stored, failed } = consumer;
  const trouble = problem(consumer);
  const texts = stored
    ? [name, trouble || 'none', lag(consumer), failed ? number.format(failed) : '', stored.streams, String(stored.next), stored.owner || 'none']
    : [name, trouble, '', '', '', '', ''];
  texts.forEach((text, i) => say(place.children[i].querySelector('a') ?? place.children[i], text));
  const [own, failures, streams] = place.querySelectorAll('a');
  own.href = failures.href = address('consumers', { name });
  streams.href = address('entries', { stream: stored?.streams ?? '' });
  for (const one of [failures, streams]) one.hidden = one.textContent === '';
  place.children[1].classList.toggle('warn', trouble !== '');
}

/** @param {Consumer} consumer */
function lag({ isForbidden, unread, isSearched }) {
  if (isForbidden) return 'the token may not read its streams';
  return unread ? `${span(Date.now() - unread.timestamp)} behind` : isSearched ? 'none' : 'searching …';
}

/** Empty for a consumer that needs no attention. @param {Consumer} consumer */
function problem(consumer) {
  const { stored, invalid, failed, mayHaveLost } = consumer;
  if (!stored) return `Invalid position: ${invalid}. "replicated-log consumers rewind --streams" repairs it.`;
  const setAside = stored.retryUntil ? `Retrying ${entries(failed)}${stored.owner ? '' : ' once an instance runs'}.` : `Has set aside ${entries(failed)}.`;
  return [obstacle(consumer), failed > 0 && setAside, mayHaveLost && 'May have lost trimmed entries.'].filter(Boolean).join(' ');
}

/** @param {Consumer} consumer */
function obstacle({ stored, storedAt, unread }) {
  if (stored.owner && typeof stored.waiting === 'string' && stored.waiting) {
    return `Waits for its handler: ${stored.waiting.slice(0, 300)}. It continues by itself once the handler works.`;
  }
  if (!unread || Date.now() - unread.timestamp < BEHIND_MS) return '';
  if (!stored.owner) return `No instance owns it since ${time(storedAt)}; start one.`;
  if (stored.serial === 0 && Date.now() - storedAt < BEHIND_MS) return 'The position was just changed; its instance continues there in a moment.';
  return Date.now() - storedAt > Math.max(BEHIND_MS, 2 * (stored.leaseMs ?? 0))
    ? `Its instance has been silent since ${time(storedAt)}; restart it.`
    : `Its instance runs, but has not finished entry ${unread.offset}. If that stays, its handler hangs or fails there; the service's own log has the error.`;
}

/** @param {Awaited<ReturnType<typeof failedRecords>>['records'][number]} failed */
function record({ at, timestamp, stream, offset, attempts, error }) {
  const made = element('li');
  const original = typeof stream === 'string' && Number.isInteger(offset)
    ? link(`Entry ${offset} of ${stream}`, 'entries', { stream, offset }) : element('span', '', `Record ${at} names no entry`);
  const tried = Number.isInteger(attempts) && attempts > 0 ? ` after ${attempts} ${attempts === 1 ? 'attempt' : 'attempts'}` : '';
  made.append(original, element('span', 'soft', ` was set aside at ${time(timestamp)}${tried}`), element('pre', '', String(error ?? '').slice(0, 2000)));
  return made;
}
