// Keeps a client at one log, although its URLs may lead to several.

import { setMaxListeners } from 'node:events';
import { RefusedError } from './errors.js';
import { History } from './history.js';
import { MAX_TIMER_MS, now, pause } from './time.js';

const SURVEY_MS = 2_000;
const AFTER_FIRST_MS = 500;

/** Collects the log of each node. Calls wait until it is over, but later answers still count. */
class Survey {
  /** By URL. */
  readonly found = new Map<string, History>();
  /** The number of answers in the last verdict. */
  judged = -1;
  readonly #over = new AbortController();

  constructor(urls: string[], ask: (url: string) => Promise<History | undefined>) {
    setMaxListeners(0, this.over);
    const end = () => this.#over.abort();
    const note = async (url: string) => {
      const history = await ask(url);
      if (!history?.logId) return;
      this.found.set(url, history);
      void pause(AFTER_FIRST_MS, this.over).then(end);
    };
    void Promise.race([Promise.all(urls.map(note)), pause(SURVEY_MS, this.over)]).then(end);
  }

  get over(): AbortSignal {
    return this.#over.signal;
  }
}

export class KnownLog {
  history = new History();
  #survey: Survey | undefined;
  #isDoubted = false;
  #conflict = '';

  /** Asks for a survey before the next request. */
  doubt(): void {
    this.#isDoubted = true;
  }

  /** Begins a survey if one is due, and returns whether it has. */
  beginSurvey(urls: string[], ask: (url: string) => Promise<History | undefined>): boolean {
    const isDue = this.#isDoubted || (!this.#survey && urls.length > 1);
    if (!isDue || this.#survey?.over.aborted === false) return false;
    [this.#survey, this.#isDoubted] = [new Survey(urls, ask), false];
    return true;
  }

  /** Waits until no survey is running. */
  async surveyed(deadline: number, signal?: AbortSignal): Promise<void> {
    while (this.#survey?.over.aborted === false && now() < deadline && !signal?.aborted) {
      await pause(Math.min(MAX_TIMER_MS, deadline - now()), signal ? AbortSignal.any([signal, this.#survey.over]) : this.#survey.over);
    }
  }

  /** Learns from the answer to an ordinary request. */
  note(url: string, history: History): void {
    if (!history.logId) return;
    if (!this.history.logId) this.#survey?.found.set(url, history); // a late answer must agree with this one too
    if (!this.history.logId || history.descendsFrom(this.history)) this.history = history;
  }

  /** Applies the survey's new answers, and returns the URLs that they show for the known log. Throws if they name several. */
  judge(): string[] {
    const survey = this.#survey;
    let urls: string[] = [];
    if (survey?.over.aborted && survey.judged !== survey.found.size) {
      survey.judged = survey.found.size;
      const found = [...survey.found];
      const newest = found.filter(([, log]) => !found.some(([, other]) => other.descendsFrom(log)));
      const places = new Map(newest.map(([url, { logId }]) => [logId, `log ${logId} at ${url}`]));
      this.#conflict = places.size > 1 ? [...places.values()].join(' and ') : '';
      const log = newest[0]?.[1];
      if (log && !this.#conflict && !this.history.descendsFrom(log)) [this.history, urls] = [log, newest.map(([url]) => url)];
    }
    if (!this.#conflict) return urls;
    this.doubt();
    throw new RefusedError(`The URLs lead to several logs: ${this.#conflict}; list only the nodes of one`, 'several-logs');
  }
}
