// The rules in a cluster document: what guards the log, and what deletes from it.

import { host, number } from './page.js';

/**
 * @typedef {object} Rules
 * @property {string} url
 * @property {string[]} [protect]
 * @property {string[]} [expire]
 * @property {boolean} [rulesFiltered] protect and expire list only the rules for the streams of the token
 * @property {{ bytes?: number, ms?: number }} [retention]
 * @property {string} [keep]
 * @property {{ holds?: string[], omitted?: number }} [rules]
 * @property {boolean} [createLog]
 */

/**
 * One line with the rules of a node.
 *
 * @param {Rules} rules
 * @returns {string}
 */
export function describeRules({ url, protect = [], expire = [], rulesFiltered, retention = {}, keep, createLog, rules: { holds = [], omitted = 0 } = {} }) {
  const limits = Object.entries(retention).map(([unit, limit]) => `${number.format(limit)} ${unit}`);
  const rules = [
    holds.length > 0 && `holds ${holds.join(', ')}`,
    protect.length > 0 && `protects ${protect.join(', ')}`,
    expire.length > 0 && `expires ${expire.join(', ')}`,
    limits.length > 0 && `retention ${limits.join(', ')}`,
    keep && `keep ${keep}`,
    createLog === false && 'no new log',
    omitted > 0 && `${number.format(omitted)} more in the view Rules`,
  ].filter(Boolean);
  return `Rules of ${host(url)}${rulesFiltered ? ' for your streams' : ''}: ${rules.join(' · ') || 'none'}`;
}

/**
 * The guards of another node that a node lacks.
 *
 * @param {Rules} node
 * @param {Rules} other
 * @returns {string[]}
 */
export function missingGuards(node, other) {
  const own = guardsOf(node);
  return guardsOf(other).filter((guard) => !own.includes(guard) && !(guard === 'protect' && node.rulesFiltered));
}

/**
 * @param {Rules} rules
 * @returns {string[]}
 */
function guardsOf({ protect = [], keep, createLog }) {
  return [protect.length > 0 ? 'protect' : '', keep ? 'keep' : '', createLog === false ? 'create-log' : ''].filter(Boolean);
}
