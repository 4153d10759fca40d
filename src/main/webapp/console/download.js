// Saves a selection as NDJSON, the oldest entry first. An answer that breaks off gives no file.

import { call } from './api.js';
import { element, number } from './page.js';

/** The browser holds the file until it is complete. */
const MAX_BYTES = 256 * 1024 * 1024;

/**
 * @param {import('./selection.js').Selection} selection
 * @param {AbortSignal} signal
 * @param {(text: string) => void} report receives the progress, and the result
 */
export async function download(selection, signal, report) {
  const ending = new AbortController();
  /** @type {Blob[]} */
  const parts = [];
  let [count, bytes, rest] = [0, 0, ''];
  try {
    report('Downloading …');
    const answer = await call(selection.path(selection.range), {
      signal: AbortSignal.any([signal, ending.signal]), headers: { Accept: 'application/x-ndjson' },
    });
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const lines = (rest + chunk.value).split('\n');
      rest = lines.pop();
      const kept = lines.filter((line) => line && isSelected(selection, JSON.parse(line)));
      parts.push(new Blob(kept.map((line) => `${line}\n`)));
      count += kept.length;
      bytes += parts.at(-1).size;
      if (bytes > MAX_BYTES) throw new Error('the selection has more than 256 MiB. Choose a shorter time, or use "replicated-log read --json"');
      report(`Downloading … ${number.format(count)} entries`);
    }
    if (rest) throw new Error('the answer broke off');
    const name = `${[selection.stream.replace('*', 'all') || 'log', selection.by, selection.since, selection.until].filter(Boolean).join('_').replaceAll(':', '')}.ndjson`;
    if (count > 0) save(new Blob(parts, { type: 'application/x-ndjson' }), name);
    const trimmed = answer.headers.has('Log-Trimmed') ? ' Older entries were trimmed.' : '';
    report(count > 0 ? `Saved ${number.format(count)} ${count === 1 ? 'entry' : 'entries'} as ${name}.${trimmed}` : 'No entry matches, so there is no file.');
  } catch (error) {
    ending.abort();
    report(signal.aborted ? 'The download was cancelled.' : `Nothing was saved: ${error.message}`);
  }
}

/**
 * @param {import('./selection.js').Selection} selection
 * @param {import('./selection.js').Entry} entry
 */
function isSelected(selection, entry) {
  return selection.has(entry) && (selection.offset === '' || entry.offset <= Number(selection.offset));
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
