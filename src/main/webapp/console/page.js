// Functions that draw the page.

export const number = new Intl.NumberFormat();

export const $ = (id) => document.getElementById(id);

/** @returns {HTMLInputElement} */
export const field = (id) => document.querySelector(`#${id}`);

/** The name of a node: its host and port. */
export function host(url) {
  return new URL(url).host;
}

/** Creates an element with text. Text from a node is never parsed as HTML. */
export function element(name, className = '', text = '') {
  const made = document.createElement(name);
  if (className) made.className = className;
  made.textContent = text;
  return made;
}

/** Sets a text only if it differs, because screen readers read every change.  */
export function say(place, text) {
  if (place.textContent !== text) place.textContent = text;
}

/** Shows one child for each item. Reuses the children, so that they keep the focus. */
export function list(place, items, make, fill) {
  while (place.children.length > items.length) place.lastChild.remove();
  while (place.children.length < items.length) place.append(make());
  items.forEach((item, i) => fill(place.children[i], item));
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
