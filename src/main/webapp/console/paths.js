// Finds the paths in all messages of a selection, also in those that the page has not loaded.

import { call } from './api.js';
import { MAX_BYTES } from './download.js';
import { typeOf } from './rows.js';

/** The paths that are kept, and the length of one. */
const MAX_PATHS = 1000;
const MAX_PATH_CHARS = 300;

export class Paths {
  /** @type {Set<string>} with * for a message that has none */
  all = new Set();

  /** Whether the messages have more than these. */
  hasMore = false;

  /** @param {string} path */
  note(path) {
    if (this.all.size < MAX_PATHS && path.length <= MAX_PATH_CHARS) this.all.add(path);
    this.hasMore ||= !this.all.has(path);
  }

  /**
   * @param {import('./selection.js').Selection} selection
   * @param {AbortSignal} signal
   * @param {(entries: number) => void} progress
   * @returns {Promise<boolean>} false if the selection is too large to download
   */
  async scan(selection, signal, progress) {
    const answer = await call(selection.path(selection.whole), { signal, headers: { Accept: 'application/x-ndjson' } });
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let [rest, entries, size] = ['', 0, 0];
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const lines = chunk.value.split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop();
      for (const { message, erased } of lines.map((line) => JSON.parse(line))) if (!erased) typeOf(message, (path) => this.note(path));
      progress(entries += lines.length);
      size += chunk.value.length;
      if (size > MAX_BYTES) return reader.cancel().then(() => false);
    }
    return true;
  }
}
