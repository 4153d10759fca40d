// The view "Cluster": the picture of the log, the events, the charts, and the commands for operators.

import { call } from './api.js';
import { Charts } from './charts.js';
import { Epochs } from './epochs.js';
import { drawEvents } from './events.js';
import { listenToOperator } from './operate.js';
import { $, host, offer, say } from './page.js';
import { Picture } from './picture.js';
import { describeRules } from './rules.js';
import { drawSites, isPassive } from './sites.js';
import { drawPrimary } from './state.js';

const SAMPLE_MS = 1000;

/** No node is preselected, because without a primary the page cannot tell which ones are alive. */
const NO_CHOICE = ['', 'Choose a node'];

export class ClusterView {
  #picture = new Picture($('log'));
  #epochs = new Epochs();
  #charts = new Charts($('chart-rate'), $('chart-latency'));
  /** @type {any[]} */
  #nodes = [];
  #logId = '';
  #isShown = false;
  #mayOperate = false;
  #isLearning = false;
  #sampledMs = 0;

  constructor() {
    listenToOperator($('operate').querySelectorAll('form'), $('operated'), () => this.#nodes);
  }

  /**
   * @param {Record<string, string>} _parameters
   * @param {import('./rights.js').Rights} rights
   */
  show(_parameters, rights) {
    this.#isShown = true;
    this.#epochs.mayAsk = rights.has('log-reader');
    for (const form of $('operate').querySelectorAll('form')) form.hidden = !rights.has(form.name === 'trim' ? 'log-trimmer' : 'log-admin');
    this.#mayOperate = rights.has('log-trimmer');
  }

  hide() {
    this.#isShown = false;
  }

  /**
   * @param {any} cluster the state of this node
   * @param {any} told the state of the primary, if that is another node and has answered
   * @param {any[]} nodes
   * @param {number | null} mine the offset of the reader's last append
   */
  draw(cluster, told, nodes, mine) {
    if (Date.now() - this.#sampledMs >= SAMPLE_MS) this.#sample(cluster);
    this.#nodes = nodes;
    if (!this.#isShown) return;
    $('operate').parentElement.hidden = !this.#mayOperate || isPassive(cluster);
    if (this.#logId !== cluster.logId) this.#epochs.keep(0, 0);
    this.#logId = cluster.logId;
    drawPrimary(told ?? cluster);
    say($('rules'), describeRules(told ?? cluster));
    drawSites(cluster);
    const runs = this.#epochs.runs(cluster);
    this.#picture.draw(cluster, nodes, runs, mine);
    drawEvents($('events'), cluster, told ?? cluster, runs);
    $('figure-latency').hidden = cluster.role !== 'PRIMARY';
    const choice = (/** @type {string} */ url) => [url, host(url)];
    offer($('next'), [NO_CHOICE, ...cluster.members.filter((/** @type {string} */ url) => url !== cluster.primary).map(choice)]);
    offer($('old'), [NO_CHOICE, ...[...cluster.members, ...cluster.learners].map(choice)]);
    this.#learn(cluster);
  }

  /** @param {any} cluster */
  async #learn(cluster) {
    if (this.#isLearning) return;
    this.#isLearning = true;
    await this.#epochs.learn(cluster, this.#picture.scale).catch(() => {}); // the next poll repeats the request
    this.#isLearning = false;
  }

  /** @param {any} cluster */
  async #sample(cluster) {
    const nowMs = this.#sampledMs = Date.now();
    try {
      this.#charts.sample(nowMs / 1000, cluster, await (await call('metrics?scope=application')).text());
    } catch {
      this.#charts.gap();
    }
  }
}
