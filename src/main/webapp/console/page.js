// Functions that draw the page.

export const number = new Intl.NumberFormat(undefined, { numberingSystem: 'latn' });

/** A field for an offset accepts it as the page prints it, with the separators of any language. */
for (const offset of document.querySelectorAll('[inputmode=numeric]')) {
  offset.setAttribute('pattern', String.raw`\s*(\d{1,15}|\d{1,3}([,.'’\s]\d{2,3}){0,3}[,.'’\s]\d{3})\s*`);
}

/** The value of such a field without its separators. */
export const digits = (text) => text.replace(/\D/g, '');

export const $ = (id) => document.getElementById(id);

/** @returns {HTMLInputElement} */
export const field = (id) => document.querySelector(`#${id}`);

/** The name of a node: its host and port. */
export function host(url) {
  return new URL(url).host;
}

/** Replaces control characters and overrides of the writing direction by their escapes, as the commands do. Line ends and tabs stay. */
export function printable(text) {
  return String(text).replace(/(?![\t\r\n])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, (hidden) => `\\u${hidden.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const title = { alarm: '', subject: '' };

/** Sets a part of the tab's title: a problem of the cluster, or what the view shows. */
export function entitle(part, text) {
  title[part] = printable(text);
  document.title = [title.alarm, title.subject, 'Replicated Log'].filter(Boolean).join(' · ');
}

/** Creates an element with text. Text from a node is never parsed as HTML. */
export function element(name, className = '', text = '') {
  const made = document.createElement(name);
  if (className) made.className = className;
  made.textContent = printable(text);
  return made;
}

/** Sets a text only if it differs, because screen readers read every change.  */
export function say(place, text) {
  const shown = printable(text ?? '');
  if (place.textContent !== shown) place.textContent = shown;
}

/** Shows one child for each item. Reuses the children, so that they keep the focus, but a button loses it if it gets another item. */
export function list(place, items, make, fill) {
  const pressable = place.querySelector('button:focus');
  const target = pressable?.value;
  while (place.children.length > items.length) place.lastChild.remove();
  while (place.children.length < items.length) place.append(make());
  items.forEach((item, i) => fill(place.children[i], item));
  if (pressable?.value !== target) pressable.blur();
}

/** An empty row of a table, with a heading. On a phone, each cell shows its label. */
export function labelledRow(labels) {
  const made = element('tr');
  made.append(element('th'), ...labels.map((label) => {
    const cell = element('td', label.toLowerCase());
    cell.dataset.label = label;
    return cell;
  }));
  made.firstElementChild.setAttribute('scope', 'row');
  return made;
}

/** Fills a list of choices, unless it has these already. */
export function offer(select, options, chosen = null) {
  if (select.length === options.length && options.every(([value], i) => select.options[i].value === String(value))) return;
  select.replaceChildren(...options.map(([value, text]) => new Option(text, value)));
  if (chosen) select.value = chosen;
}

/** In the largest unit that fits; clocks may differ a little. */
export function span(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const [unit, length] = [['d', 86400], ['h', 3600], ['min', 60]].find(([, size]) => seconds >= size) ?? ['s', 1];
  return `${number.format(Math.floor(seconds / length))} ${unit}`;
}

/** A time of day; with the date if it is not today. */
export function time(at) {
  const date = new Date(at);
  return date.toDateString() === new Date().toDateString() ? date.toLocaleTimeString() : date.toLocaleString();
}
