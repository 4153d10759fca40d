// The dialog that chooses the columns of a download for a spreadsheet.

import { $, element, field, number, say } from './page.js';
import { Paths } from './paths.js';

/** The node's limit. */
const MAX_COLUMNS = 100;

export class SpreadsheetDialog {
  #dialog = /** @type {HTMLDialogElement} */ ($('spreadsheet'));

  /** @type {Map<string, HTMLInputElement>} by path */
  #boxes = new Map();

  /** @type {AbortController | null} set while the dialog looks for fields */
  #scan = null;

  /** False after "Deselect all". */
  #ticksNew = true;

  /** @param {(parameters: import('./selection.js').Parameters) => void} download */
  constructor(download) {
    field('decimal-comma').checked = (1.5).toLocaleString().includes(',');
    this.#dialog.addEventListener('close', () => {
      this.#scan?.abort();
      if (this.#dialog.returnValue === 'confirmed') download(this.#parameters());
    });
    $('stop-scan').addEventListener('click', () => this.#scan?.abort());
    $('no-fields').addEventListener('click', () => {
      for (const box of this.#boxes.values()) box.checked = false;
      this.#ticksNew = false;
      this.#count();
    });
    this.#dialog.addEventListener('input', () => this.#count());
  }

  /** @param {import('./selection.js').Selection} selection */
  async open(selection) {
    this.#ticksNew = true;
    this.#boxes.clear();
    $('fields').replaceChildren();
    this.#dialog.returnValue = ''; // Escape keeps the last value
    this.#dialog.showModal();
    const [scan, paths] = [this.#scan = new AbortController(), new Paths()];
    const progress = (/** @type {number} */ entries) => this.#offer(paths.all, `Looking for fields … ${number.format(entries)} entries`);
    progress(0);
    const isWhole = await paths.scan(selection, scan.signal, progress).catch(() => false);
    if (scan !== this.#scan) return;
    this.#scan = null;
    this.#offer(paths.all, isWhole && !paths.hasMore ? '' : `The entries ${paths.hasMore ? '' : 'may '}have more fields than this list. Type the others below.`);
  }

  /**
   * @param {Set<string>} paths
   * @param {string} state
   */
  #offer(paths, state) {
    for (const path of [...new Set([...paths, '*'])].filter((one) => !this.#boxes.has(one))) {
      const box = Object.assign(document.createElement('input'), { type: 'checkbox', value: path, defaultChecked: this.#ticksNew && path !== '*' });
      const label = element('label', path === '*' ? 'whole' : '', ` ${path === '*' ? 'the whole message' : path}`);
      label.prepend(box);
      this.#boxes.set(path, box);
      $('fields').insertBefore(label, $('fields').querySelector('.whole'));
    }
    if (paths.has('*') && this.#ticksNew) this.#boxes.get('*').defaultChecked = true;
    say($('lacks-fields'), state);
    $('stop-scan').hidden = this.#scan === null;
    this.#count();
  }

  #count() {
    const excess = this.#chosen().length - MAX_COLUMNS;
    say($('too-many-fields'), excess > 0 ? `A file can have ${MAX_COLUMNS} further columns; deselect ${excess}.` : '');
    this.#dialog.querySelector('[value=confirmed]').toggleAttribute('disabled', excess > 0 || this.#scan !== null);
  }

  #chosen() {
    const ticked = [...$('fields').querySelectorAll('input')].filter((box) => box.checked).map((box) => box.value);
    return [...ticked, ...field('more-fields').value.split(',').map((path) => path.trim()).filter(Boolean)];
  }

  #parameters() {
    return {
      as: 'csv',
      field: this.#chosen(),
      zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
      decimal: field('decimal-comma').checked ? 'comma' : '',
    };
  }
}
