// Counts the rows of a download of CSV while it arrives, and finds the columns that stay empty.

const [QUOTE, RETURN, LINE_FEED] = [34, 13, 10];

/** Offset, time, stream and writer. */
const FIXED_COLUMNS = 4;

const ERASED = '(erased)';

export class CsvTally {
  /** Without the headings. */
  rows = -1;

  #fields;
  #separator;
  #isQuoted = false;
  #column = 0;

  /** The beginning of the present cell. */
  #cell = '';

  /** @type {boolean[]} by column */
  #hasValue = [];

  /** @param {import('./selection.js').Parameters} parameters of the format */
  constructor({ field, decimal }) {
    this.#fields = [field].flat().filter(Boolean);
    this.#separator = (decimal ? ';' : ',').charCodeAt(0);
  }

  /** @param {Uint8Array} bytes */
  add(bytes) {
    for (const byte of bytes) {
      if (byte === QUOTE) this.#isQuoted = !this.#isQuoted;
      else if (!this.#isQuoted && (byte === this.#separator || byte === LINE_FEED)) this.#endCell(byte === LINE_FEED);
      else if (byte !== RETURN && !this.#hasValue[this.#column] && this.#cell.length <= ERASED.length) this.#cell += String.fromCharCode(byte);
    }
  }

  /** @param {boolean} endsRow */
  #endCell(endsRow) {
    this.#hasValue[this.#column] ||= this.rows >= 0 && this.#cell !== '' && this.#cell !== ERASED;
    this.#cell = '';
    this.#column = endsRow ? 0 : this.#column + 1;
    if (endsRow) this.rows++;
  }

  emptyFields() {
    return this.#fields.filter((field, i) => field !== '*' && !this.#hasValue[FIXED_COLUMNS + i]);
  }
}
