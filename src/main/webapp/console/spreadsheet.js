// The dialog that chooses the columns of a download for a spreadsheet.

import { $, element, field, say } from './page.js';

/** The node's limit. */
const MAX_COLUMNS = 100;

export class SpreadsheetDialog {
  #dialog = /** @type {HTMLDialogElement} */ ($('spreadsheet'));

  /** @type {Map<string, HTMLInputElement>} by path */
  #boxes = new Map();

  /** @param {(parameters: import('./selection.js').Parameters) => void} download */
  constructor(download) {
    field('decimal-comma').checked = (1.5).toLocaleString().includes(',');
    this.#dialog.addEventListener('close', () => this.#dialog.returnValue === 'confirmed' && download(this.#parameters()));
    $('no-fields').addEventListener('click', () => {
      for (const box of this.#boxes.values()) box.checked = false;
      this.#count();
    });
    this.#dialog.addEventListener('input', () => this.#count());
  }

  open() {
    this.#boxes.clear();
    $('fields').replaceChildren();
    this.#dialog.returnValue = ''; // Escape keeps the last value
    this.#dialog.showModal();
  }

  /**
   * Call it whenever entries are loaded.
   * @param {Set<string>} paths of their values; * for a message that has none
   * @param {boolean} lacksPaths whether they have more
   */
  offer(paths, lacksPaths) {
    if (!this.#dialog.open) return;
    for (const path of [...new Set([...paths, '*'])].filter((one) => !this.#boxes.has(one))) {
      const box = Object.assign(document.createElement('input'), { type: 'checkbox', value: path, defaultChecked: path !== '*' });
      const label = element('label', path === '*' ? 'whole' : '', ` ${path === '*' ? 'the whole message' : path}`);
      label.prepend(box);
      this.#boxes.set(path, box);
      $('fields').insertBefore(label, $('fields').querySelector('.whole'));
    }
    if (paths.has('*')) this.#boxes.get('*').defaultChecked = true;
    $('lacks-fields').hidden = !lacksPaths;
    this.#count();
  }

  #count() {
    const excess = this.#chosen().length - MAX_COLUMNS;
    say($('too-many-fields'), excess > 0 ? `A file can have ${MAX_COLUMNS} further columns; deselect ${excess}.` : '');
    this.#dialog.querySelector('[value=confirmed]').toggleAttribute('disabled', excess > 0);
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
