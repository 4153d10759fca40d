// The view "Rules": the rules and holds of the log, and the changes that wait. The node decides; this view only asks.

import { json, post } from './api.js';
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

  /** @type {Map<number, string>} by the offset of a waiting change. Each costs the primary a count, so a visit asks once */
  #previews = new Map();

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
      ask({ what, effect: effectOf(preview), run: () => this.#send(body), follow: (tell, result) => tell(...outcomeOf(result)) }, $('rules-changed'));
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
    for (const name of ['rule-terms', 'rule-reason']) field(name).value = '';
    this.#previews.clear();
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
    this.#previews.clear();
    $('change-rules').hidden = !this.#mayChange;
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
      this.#draw();
      await this.#preview(visit);
    } catch (error) {
      if (visit === this.#visits) say($('rules-state'), `Not up to date: ${error.message}`);
    }
  }

  /** @param {number} visit */
  async #preview(visit) {
    for (const { offset, action, rules } of this.#mayChange ? this.#known.waiting.slice(0, MAX_ROWS) : []) {
      if (visit !== this.#visits) return;
      if (this.#previews.has(offset)) continue;
      const preview = await post(PATH, { [action]: rules, dryRun: true })
        .then(({ deletes }) => deletions(deletes), (error) => `No preview: ${error.message}`);
      this.#previews.set(offset, preview);
      if (visit === this.#visits) this.#draw();
    }
  }

  #draw() {
    const { rules, waiting, rulesFiltered } = this.#known;
    const wanted = field('rule-search').value.trim();
    const found = rules.filter(({ rule }) => rule.includes(wanted));
    $('listed-rules').hidden = false;
    $('waiting-title').hidden = waiting.length === 0;
    list($('waiting'), waiting.slice(0, MAX_ROWS), emptyChange, (place, change) => this.#fillChange(place, change));
    $('rules-table').hidden = found.length === 0;
    $('rule-search').parentElement.hidden = rules.length <= MAX_NAMED && wanted === '';
    list($('rules-table').querySelector('tbody'), found.slice(0, MAX_ROWS), emptyRule, (place, rule) => this.#fillRule(place, rule));
    say($('rules-state'), [
      found.length === 0 && (wanted ? 'No rule matches.' : 'There are no rules.'),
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

/** @param {Waiting} change */
function named({ action, rules }) {
  return `${action} ${rules.slice(0, MAX_NAMED).join(', ')}${rules.length > MAX_NAMED ? ` and ${number.format(rules.length - MAX_NAMED)} more` : ''}`;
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
