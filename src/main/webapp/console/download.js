// Saves a selection as NDJSON or CSV, the oldest entry first. The node writes both. An answer that breaks off gives no file.

import { call, json } from './api.js';
import { CsvTally } from './csv-tally.js';
import { element, number } from './page.js';

/** The browser holds the file until it is complete. */
export const MAX_BYTES = 256 * 1024 * 1024;

const LINE_FEED = 10;

/** @typedef {import('./selection.js').Selection} Selection */

/**
 * @param {Selection} selection
 * @param {import('./selection.js').Parameters | null} csv the parameters of that format; null for NDJSON
 * @param {AbortSignal} signal
 * @param {(text: string) => void} report receives the progress, and the result
 */
export async function download(selection, csv, signal, report) {
  /** @type {Blob[]} */
  const parts = [];
  const tally = csv && new CsvTally(csv);
  let [count, bytes] = [0, 0];
  try {
    report('Downloading …');
    const answer = await call(selection.path({ ...selection.whole, ...csv }), { signal, headers: { Accept: 'application/x-ndjson' } });
    const reader = answer.body.getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      tally?.add(chunk.value);
      count = tally ? tally.rows : chunk.value.reduce((lines, byte) => lines + Number(byte === LINE_FEED), count);
      parts.push(new Blob([chunk.value]));
      bytes += chunk.value.length;
      if (bytes > MAX_BYTES) {
        await reader.cancel();
        throw new Error('the selection has more than 256 MiB. Choose a shorter time, or use "replicated-log read"');
      }
      report(`Downloading … ${number.format(Math.max(0, count))} entries`);
    }
    const lacks = (await isTrimmed(selection) ? ' Older entries were trimmed.' : '') + (answer.headers.has('Log-Erased') ? ' Erased entries are left out.' : '');
    const empty = tally?.emptyFields().join(', ');
    const note = empty ? ` None of these entries has a value for ${empty}; check the spelling.` : '';
    const name = `${nameOf(selection)}.${csv ? 'csv' : 'ndjson'}`;
    if (count > 0) save(new Blob(parts, { type: answer.headers.get('Content-Type') }), name);
    report((count > 0 ? `Saved ${number.format(count)} ${count === 1 ? 'entry' : 'entries'} as ${name}.${note}` : 'No entry matches, so there is no file.') + lacks);
  } catch (error) {
    report(signal.aborted ? 'The download was cancelled.' : `Nothing was saved: ${error.message}`);
  }
}

/** Returns whether the selection begins among entries that are trimmed. @param {Selection} selection */
async function isTrimmed(selection) {
  const at = selection.range.since ?? new Date(0).toISOString();
  const { start, next, trimmed, end } = await json(selection.path({ since: at, until: at, limit: 1, where: [], contains: '', by: '' }));
  return trimmed === true || (end !== undefined && start > 0 && next <= start); // only one stream has no end, and knows its loss
}

/** @param {Selection} selection */
function nameOf({ stream, by, since, until }) {
  const days = [since, until].filter(Boolean).map((at) => new Date(at).toLocaleDateString('sv')); // this language writes 2026-12-24
  return [stream.replace('*', 'all') || 'log', by, ...days].filter(Boolean).join('_').replace(/[^\p{L}\p{N}_.-]/gu, '');
}

/**
 * @param {Blob} content
 * @param {string} name
 */
function save(content, name) {
  const href = URL.createObjectURL(content);
  Object.assign(element('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
