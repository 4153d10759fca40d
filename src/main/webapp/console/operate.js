// Commands for operators: change the primary or the members, and trim the log. Each needs a confirmation.

import { post } from './api.js';
import { digits, host, number } from './page.js';
import { ask, showFailedPreview } from './question.js';

/** For a transfer of leadership: the other node catches up, and wins an election. */
const PATIENCE_MS = 30000;

const LEARNER_PERIOD_MS = 500;

/** By the name of the form: the question, its effect, the request, and what follows it. */
const ACTIONS = {
  lead: (url, nodes) => ({
    what: `Make ${host(url)} the primary`,
    effect: 'Appends are refused for a moment. Without a primary, the node needs the votes of a majority.'
      + warning(nodes().find((node) => node.url === url)?.otherRules),
    call: ['api/v1/cluster/primary', 'POST', { node: url }],
  }),
  add: (url, nodes) => ({
    what: `Add ${host(url)}`,
    effect: 'The node receives the whole log first, and then becomes a member.',
    call: ['api/v1/cluster/nodes', 'POST', { url }],
    follow: (tell, added) => followLearner(added.url, nodes, tell),
  }),
  remove: (url) => ({
    what: `Remove ${host(url)}`,
    effect: 'The node no longer counts for quorums and write concerns, and receives no more entries. It keeps its files.',
    call: [`api/v1/cluster/nodes?url=${encodeURIComponent(url)}`, 'DELETE'],
  }),
  trim: async (typed) => {
    const before = Number(digits(typed));
    const { text, force } = await losses(before);
    return {
      what: `${force ? 'Force a trim' : 'Trim'} before ${number.format(before)}`,
      effect: `Every node deletes the entries below that offset. Only a backup can restore them.${text}`,
      call: ['api/v1/trim', 'POST', { before, ...(force && { force }) }],
    };
  },
};

function send(path, method, body) {
  return post(path, body, { method, signal: AbortSignal.timeout(PATIENCE_MS) });
}

async function followLearner(url, nodes, tell) {
  let wasListed = false;
  while (tell('', ': requested; it becomes a member once it has the whole log')) {
    const node = nodes().find((one) => one.url === url);
    if (node && !node.isLearner) return tell('good', `: done; it is a member since ${new Date().toLocaleTimeString()}`);
    if (wasListed && !node) return tell('bad', ': it was removed before it became a member');
    wasListed = Boolean(node);
    await new Promise((done) => setTimeout(done, LEARNER_PERIOD_MS));
  }
}

/**
 * The result of a trim's dry run as sentences, and whether the trim must be forced.
 * @param {number} before
 */
async function losses(before) {
  const { entries, protect, consumers, complete } = await send('api/v1/trim', 'POST', { before, dryRun: true });
  const lost = (protect.length > 0 ? ` Some are of protected streams: ${protect.join(', ')}.` : '')
    + (consumers.length > 0 ? ` These consumers lose unread or failed entries: ${consumers.join(', ')}.` : '')
    + (complete ? '' : ' The primary could not check all protected streams and consumers.');
  return { text: ` Entries: ${number.format(entries)}.${lost}`, force: lost !== '' };
}

/** @param {string[] | undefined} otherRules */
function warning(otherRules) {
  return otherRules ? ` This node has other rules than the present primary (${otherRules.join(', ')}), and its settings will count beside the rules of the log.` : '';
}

/**
 * @param outcome shows the result
 * @param {() => any[]} nodes returns the present state of the nodes
 */
export function listenToOperator(forms, outcome, nodes) {
  for (const form of forms) {
    form.addEventListener('submit', async (event) => {
      event.preventDefault();
      try {
        const { call, ...question } = await ACTIONS[form.name](form.elements[0].value.trim(), nodes);
        ask({ ...question, run: () => send(...call) }, outcome);
      } catch (failure) {
        showFailedPreview(failure, outcome);
      }
    });
  }
}
