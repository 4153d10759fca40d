// The view "Rules": the rules and holds of the log, and the changes that wait. The node decides; this view only asks.

import { json, post, Refused } from './api.js';
import { $, element, field, labelledRow, list, number, say, time } from './page.js';
import { ask, showFailedPreview } from './question.js';
import { deletions, effectOf, outcomeOf, when } from './rule-changes.js';

/** @typedef {{ rule: string, setting: boolean, at?: string, by?: string, reason?: string, note?: string }} Rule */

/**
 * @typedef {object} Waiting
 * @property {number} offset
 * @property {string} action add or remove
 * @property {string[]} rules
 * @property {string} at
 * @property {string} [by]
 * @property {string} [reason]
 * @property {number} remainingSeconds
 * @property {string} [obstacle]
 */

const PATH = 'api/v1/rules';
const PERIOD_MS = 3000;
const MAX_ROWS = 200;

/** Each preview costs the primary a count, so they are renewed only so often, or if the rules change. */
const PREVIEW_PERIOD_MS = 60_000;

/** The rules that the line of one change names. */
const MAX_NAMED = 5;

/** @type {Record<string, string>} what follows the name of each kind */
const EXAMPLES = { hold: 'acme:*', protect: 'order-*', keep: '7y', expire: 'mail-* 90d', retention: '30d', 'retention-bytes': '50000000000', revoke: 'the name or id of a token' };

export class RulesView {
  /** Counts the calls of show and hide, so that an earlier refresh ends. */
  #visits = 0;
  #mayChange = false;

  /** @type {{ rules: Rule[], waiting: Waiting[], rulesFiltered?: boolean }} */
  #known = { rules: [], waiting: [] };

  /** @type {Map<number, string>} by the offset of a waiting change */
  #previews = new Map();

  /** The rules and the period that the previews are from. */
  #previewed = '';

  constructor() {
    field('rule-kind').append(...Object.keys(EXAMPLES).map((kind) => new Option(kind)));
    const showExample = () => { field('rule-terms').placeholder = EXAMPLES[field('rule-kind').value]; };
    field('rule-kind').addEventListener('change', showExample);
    showExample();
    $('add-rule').addEventListener('submit', (event) => {
      event.preventDefault();
      this.#askChange('add', `${field('rule-kind').value} ${field('rule-terms').value.trim()}`);
    });
    $('rule-search').addEventListener('input', () => this.#draw());
    $('rules-view').addEventListener('click', ({ target }) => {
      if (!(target instanceof HTMLButtonElement)) return;
      if (target.className === 'remove') this.#askChange('remove', target.value);
      if (target.className === 'cancel') this.#askCancel(Number(target.value));
    });
  }

  /**
   * @param {string} action
   * @param {string} typed may have a whole token, which the node's answer does not repeat
   */
  async #askChange(action, typed) {
    const visit = this.#visits;
    const body = { [action]: [typed], reason: field('rule-reason').value.trim() };
    try {
      const preview = await post(PATH, { ...body, dryRun: true });
      if (visit !== this.#visits) return;
      const what = `${action === 'add' ? 'Add' : 'Remove'} ${preview.rules[0]}`;
      ask({ what, effect: effectOf(preview, action), run: () => this.#send(body), follow: (tell, result) => tell(...outcomeOf(result)) }, $('rules-changed'));
    } catch (failure) {
      showFailedPreview(failure, $('rules-changed'));
    }
  }

  /** @param {number} offset */
  #askCancel(offset) {
    const change = this.#known.waiting.find((one) => one.offset === offset);
    const body = { cancel: offset, reason: field('rule-reason').value.trim() };
    const effect = `The log will not ${named(change)}. A wider expiry rule that waits for this change is cancelled too.`;
    ask({ what: `Cancel change ${offset}`, effect, run: () => this.#send(body), follow: (tell, result) => tell(...outcomeOf(result)) }, $('rules-changed'));
  }

  /** @param {object} body */
  async #send(body) {
    const result = await post(PATH, body);
    if ('add' in body) field('rule-terms').value = '';
    field('rule-reason').value = '';
    this.#refresh(this.#visits);
    return result;
  }

  /**
   * @param {Record<string, string>} _parameters
   * @param {import('./rights.js').Rights} rights
   */
  async show(_parameters, rights) {
    const visit = ++this.#visits;
    this.#mayChange = rights.has('log-admin');
    this.#previewed = '';
    $('change-rules').hidden = true;
    $('listed-rules').hidden = true;
    say($('rules-changed'), '');
    say($('rules-state'), 'Loading …');
    while (visit === this.#visits) {
      if (!document.hidden) await this.#refresh(visit);
      await new Promise((done) => setTimeout(done, PERIOD_MS));
    }
  }

  hide() {
    this.#visits++;
  }

  /** @param {number} visit */
  async #refresh(visit) {
    try {
      const known = await json(PATH);
      if (visit !== this.#visits) return;
      this.#known = known;
      const state = JSON.stringify([known.rules, known.waiting.map(({ offset }) => offset), Math.floor(Date.now() / PREVIEW_PERIOD_MS)]);
      if (state !== this.#previewed) this.#previews = new Map();
      this.#previewed = state;
      this.#draw();
      await this.#preview(visit);
    } catch (error) {
      if (visit !== this.#visits) return;
      const isElsewhere = error instanceof Refused && error.type.endsWith(':standby');
      if (isElsewhere) for (const part of ['listed-rules', 'change-rules']) $(part).hidden = true;
      say($('rules-state'), isElsewhere ? 'The rules are at the active site.' : `Not up to date: ${error.message}`);
    }
  }

  /** @param {number} visit */
  async #preview(visit) {
    const previews = this.#previews;
    for (const { offset, action, rules } of this.#mayChange ? this.#known.waiting.slice(0, MAX_ROWS) : []) {
      if (visit !== this.#visits) return;
      if (previews.has(offset)) continue;
      const preview = await post(PATH, { [action]: rules, dryRun: true })
        .then(({ deletes }) => deletions(deletes), (error) => `No preview: ${error.message}`);
      previews.set(offset, preview);
      if (visit === this.#visits) this.#draw();
    }
  }

  #draw() {
    const { rules, waiting, rulesFiltered } = this.#known;
    const wanted = field('rule-search').value.trim();
    const found = rules.filter(({ rule, reason = '' }) => isSought(`${rule} ${reason}`));
    $('listed-rules').hidden = false;
    $('change-rules').hidden = !this.#mayChange;
    $('waiting-title').hidden = waiting.length === 0;
    list($('waiting'), waiting.slice(0, MAX_ROWS), emptyChange, (place, change) => this.#fillChange(place, change));
    $('rules-title').hidden = waiting.length === 0;
    $('rules-table').hidden = found.length === 0;
    $('rule-search').parentElement.hidden = [rules, ...waiting.map((change) => change.rules)].every(({ length }) => length <= MAX_NAMED) && wanted === '';
    list($('rules-table').querySelector('tbody'), found.slice(0, MAX_ROWS), emptyRule, (place, rule) => this.#fillRule(place, rule));
    say($('rules-state'), [
      found.length === 0 && (wanted ? 'No rule in effect matches.' : 'There are no rules.'),
      found.length > MAX_ROWS && `The first ${MAX_ROWS} of ${number.format(found.length)} rules.`,
      waiting.length > MAX_ROWS && `The first ${MAX_ROWS} of ${number.format(waiting.length)} waiting changes.`,
      rulesFiltered && 'Your token sees only the rules for its streams and for the whole log.',
      !this.#mayChange && 'To change a rule, a token needs the role log-admin.',
    ].filter(Boolean).join(' '));
  }

  /**
   * @param {HTMLElement} place
   * @param {Waiting} change
   */
  #fillChange(place, change) {
    const { offset, at, by, reason, remainingSeconds, obstacle } = change;
    say(place.querySelector('strong'), `Change ${offset} will ${named(change)} ${when(remainingSeconds)}${obstacle ? `, but not while ${obstacle}` : ''}`);
    say(place.querySelector('.soft'), `Requested at ${time(at)}${by ? ` by ${by}` : ''}${reason ? `: ${reason}` : ''}`);
    say(place.querySelector('.preview'), this.#previews.get(offset));
    this.#offer(place, offset, `Cancel change ${offset}`, true);
  }

  /**
   * @param {HTMLElement} place
   * @param {Rule} rule
   */
  #fillRule(place, { rule, setting, at, by, reason, note }) {
    const texts = [rule, setting ? 'a setting' : at && time(at), by, reason, note];
    texts.forEach((text, i) => say(place.children[i], text));
    this.#offer(place, rule, `Remove ${rule}`, !setting);
  }

  /**
   * @param {HTMLElement} place
   * @param {string | number} value
   * @param {string} label
   * @param {boolean} isPossible
   */
  #offer(place, value, label, isPossible) {
    Object.assign(place.querySelector('button'), { value, hidden: !this.#mayChange || !isPossible }).setAttribute('aria-label', label);
  }
}

/** @param {string} text */
function isSought(text) {
  return text.toLowerCase().includes(field('rule-search').value.trim().toLowerCase());
}

/** The rules that match the search come first. @param {Waiting} change */
function named({ action, rules }) {
  return `${action} ${[...rules.filter(isSought), ...rules.filter((rule) => !isSought(rule))].slice(0, MAX_NAMED).join(', ')}${rules.length > MAX_NAMED ? ` and ${number.format(rules.length - MAX_NAMED)} more` : ''}`;
}

function emptyChange() {
  const tools = element('div', 'tools');
  tools.append(element('strong', 'warn'), element('button', 'cancel', 'Cancel it …'));
  const made = element('li');
  made.append(tools, element('p', 'preview'), element('p', 'soft'));
  return made;
}

function emptyRule() {
  const made = labelledRow(['Since', 'By', 'Reason', 'Note']);
  made.appendChild(element('td')).append(element('button', 'remove', 'Remove …'));
  return made;
}
