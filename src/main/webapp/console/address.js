// The address of a view, after the # of the URL, such as #entries?stream=order-17. It has no token, and the node never sees it.

import { element } from './page.js';

export const VIEWS = ['overview', 'entries', 'consumers', 'rules', 'cluster'];

/**
 * @param {string} byDefault the view of an address that names none
 * @returns {{ view: string, parameters: Record<string, any> }} `where` is a list; the others are texts
 */
export function current(byDefault) {
  const [name, query] = location.hash.slice(1).split(/\?(.*)/s);
  const view = VIEWS.includes(name) ? name : byDefault;
  const given = new URLSearchParams(query);
  return { view, parameters: { ...Object.fromEntries(given), where: given.getAll('where') } };
}

/**
 * @param {string} view
 * @param {Record<string, string | number | string[]>} parameters empty ones are left out
 */
export function address(view, parameters = {}) {
  const query = Object.entries(parameters).flatMap(([name, values]) => [values].flat().map((value) => [name, value])).filter(([, value]) => value !== '')
    .map(([name, value]) => `${name}=${encoded(String(value))}`).join('&');
  return `#${view}${query && `?${query}`}`;
}

/** @param {string} value may come from a message, whose JSON can escape half of a surrogate pair */
function encoded(value) {
  return encodeURIComponent(value.replace(/\p{Cs}/gu, '\ufffd')).replaceAll('%3A', ':');
}

/**
 * @param {string} text
 * @param {string} view
 * @param {Record<string, string | number | string[]>} parameters
 */
export function link(text, view, parameters, className = '') {
  return Object.assign(element('a', className, text), { href: address(view, parameters) });
}
