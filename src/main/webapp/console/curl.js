// Commands for a terminal.

import { hasToken } from './api.js';

/** Shows and selects a command, and copies it if the browser allows that. */
export function copy(field, path, ...options) {
  const token = hasToken() ? ['-H "Authorization: Bearer $TOKEN"'] : [];
  copyText(field, ['curl', ...token, ...options, quoted(new URL(path, document.baseURI))].join(' '));
}

/** @returns whether the text is in the clipboard */
export async function copyText(field, text) {
  field.value = text;
  field.hidden = false;
  field.select();
  return navigator.clipboard?.writeText(field.value).then(() => true, () => false); // the user can copy the selected text
}

/** Quotes a text as one word of a shell. */
export function quoted(text) {
  return `'${String(text).replaceAll("'", "'\\''")}'`;
}
