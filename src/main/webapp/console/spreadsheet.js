// The dialog that chooses the columns of a download for a spreadsheet.

import { $, element, field } from './page.js';

export class SpreadsheetDialog {
  #dialog = /** @type {HTMLDialogElement} */ ($('spreadsheet'));

  /** @type {Map<string, HTMLInputElement>} by path */
  #boxes = new Map();

  /** @param {(parameters: import('./selection.js').Parameters) => void} download */
  constructor(download) {
    field('decimal-comma').checked = (1.5).toLocaleString().includes(',');
    this.#dialog.addEventListener('close', () => this.#dialog.returnValue === 'confirmed' && download(this.#parameters()));
  }

  open() {
    this.#boxes.clear();
    $('fields').replaceChildren();
    this.#dialog.returnValue = ''; // Escape keeps the last value
    this.#dialog.showModal();
  }

  /** Call it whenever entries are loaded. @param {Set<string>} paths of their values; * for a message that has none */
  offer(paths) {
    if (!this.#dialog.open) return;
    for (const path of [...paths, '*'].filter((one, i, all) => !this.#boxes.has(one) && all.indexOf(one) === i)) {
      const box = Object.assign(document.createElement('input'), { type: 'checkbox', value: path, defaultChecked: path !== '*' });
      const label = element('label', path === '*' ? 'whole' : '', ` ${path === '*' ? 'the whole message' : path}`);
      label.prepend(box);
      this.#boxes.set(path, box);
      $('fields').insertBefore(label, $('fields').querySelector('.whole'));
    }
    if (paths.has('*')) this.#boxes.get('*').defaultChecked = true;
  }

  #parameters() {
    const chosen = [...$('fields').querySelectorAll('input')].filter((box) => box.checked).map((box) => box.value);
    return {
      as: 'csv',
      field: [...chosen, ...field('more-fields').value.split(',').map((path) => path.trim())],
      zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
      decimal: field('decimal-comma').checked ? 'comma' : '',
    };
  }
}
