// The words for a change of the rules, from the node's answer to it or to its dry run.

import { number } from './page.js';

/** @typedef {{ expired: number, trimmed: number, complete: boolean }} Deletions */
/** @typedef {{ state: string, rules: string[], offset?: number, remainingSeconds?: number, cancelled: number[], deletes?: Deletions }} Result */

/** The node reports more than this for a wait that never ends. */
const FOREVER_SECONDS = 86_400 * 1_000_000;

/** @param {number} seconds */
export function when(seconds) {
  const minutes = Math.floor(seconds / 60);
  if (seconds > FOREVER_SECONDS) return 'only with a shorter replicatedlog.rules-wait';
  return `in ${minutes >= 60 ? `${number.format(Math.floor(minutes / 60))} h ${minutes % 60} min` : minutes > 0 ? `${minutes} min` : `${seconds} s`}`;
}

/** @param {Deletions | undefined} deletes */
export function deletions(deletes) {
  if (!deletes) return '';
  const { expired, trimmed, complete } = deletes;
  const due = [
    expired > 0 && `${number.format(expired)} ${expired === 1 ? 'message is' : 'messages are'} due to expire`,
    trimmed > 0 && `${number.format(trimmed)} ${trimmed === 1 ? 'entry is' : 'entries are'} due to be trimmed`,
  ].filter(Boolean);
  if (due.length > 0) return `When this and all waiting changes apply, ${complete ? '' : 'at least '}${due.join(', and ')}.`;
  return complete ? 'When this and all waiting changes apply, none of the present entries is due for deletion.' : 'The primary could not count what the change makes due for deletion.';
}

/** What a mistake would hide or cost. @param {string} rule */
function meaning(rule) {
  const [kind, subject] = rule.split(' ');
  const covered = `It covers ${subject.endsWith('*') ? `all streams ${subject}` : `only the stream ${subject}`}`;
  if (kind === 'hold') return `${covered}. Run backup afterwards, so that the archive knows the hold.`;
  if (kind === 'revoke') return 'Every token with this id or name is then rejected, even your own, and undoing that has to wait.';
  return ['protect', 'expire'].includes(kind) ? `${covered}.` : '';
}

/**
 * @param {Result} preview
 * @param {string} action add or remove
 */
export function effectOf({ state, rules, remainingSeconds, cancelled, deletes }, action) {
  if (state === 'unchanged') return 'The log already has this rule, so nothing changes.';
  return [
    state === 'applied' ? 'This applies at once.' : `This applies ${when(remainingSeconds)}, and you can cancel it until then.`,
    action === 'add' && meaning(rules[0]),
    deletions(deletes),
    cancelled.length > 0 && `It cancels ${changes(cancelled)}.`,
  ].filter(Boolean).join(' ');
}

/**
 * @param {Result} result
 * @returns {[string, string]} the state and the text of the outcome
 */
export function outcomeOf({ state, offset, remainingSeconds, cancelled }) {
  const also = cancelled.length > 0 ? `; cancelled ${changes(cancelled)}` : '';
  if (state === 'waiting') return ['warn', `: not yet; change ${offset} applies ${when(remainingSeconds)}${also}`];
  if (state === 'cancelled') return ['good', `: done${cancelled.length > 1 ? also : ''}`];
  return ['good', state === 'unchanged' ? ': the log already had it' : `: done${also}`];
}

/** @param {number[]} offsets */
function changes(offsets) {
  return `the waiting ${offsets.length === 1 ? 'change' : 'changes'} ${offsets.join(', ')}`;
}
