// The state of each node, from a cluster document. A primary knows all nodes; another node knows itself, and asks the primary.

import { host, number, time } from './page.js';
import { missingGuards } from './rules.js';
import { isPassive, siteTrouble } from './sites.js';

/** What the times of a slow node measure, by its cause. */
const SYMPTOMS = { disk: 'fsyncs take ', network: 'round trips take ', process: 'timers are late by ' };

/**
 * The nodes, the primary first: each with a state (good, warn, bad or unknown), and the end of its log if known.
 *
 * @param told the cluster document of the primary, if that is another node and has answered
 */
export function nodesOf(cluster, told = null) {
  return statesOf(cluster, told).map((node) => ({ ...node, isLearner: (told ?? cluster).learners.includes(node.url) })).map((node) => {
    const storage = [cluster, told].find((own) => own?.url === node.url)?.storage; // only a node knows its files
    const says = node.says + erasing(storage ?? {});
    const missing = node.url === told?.url ? missingGuards(told, cluster) : [];
    const warnings = ((told ?? cluster).slowNodes ?? []).filter(({ url }) => url === node.url).map(slowness);
    if (missing.length > 0) warnings.push(`lacks guards of this node: ${missing.join(', ')}`);
    if (storage?.keptFiles?.some((name) => name.startsWith('forked-'))) warnings.push('read the entries that a takeover has lost there, then delete the file');
    if (warnings.length === 0) return { ...node, says };
    return { ...node, state: node.state === 'bad' ? 'bad' : 'warn', says: [says, ...warnings].join('; ') };
  });
}

function slowness({ cause, ms, usualMs }) {
  return `slow ${cause}: ${SYMPTOMS[cause] ?? ''}${number.format(ms)} ms, against ${number.format(usualMs)} ms on other nodes`;
}

function erasing({ pendingErasures = 0, keptFiles = [] }) {
  return (pendingErasures ? `; pending erasures: ${number.format(pendingErasures)}` : '')
    + (keptFiles.length ? `; kept files: ${keptFiles.join(', ')}` : '');
}

function statesOf(cluster, told = null) {
  if (cluster.role === 'PRIMARY') return [primary(cluster), ...cluster.secondaries.map(secondary)];
  if (isPassive(cluster)) return [passive(cluster)];
  const seen = told ? statesOf(told) : [];
  return knownTo(cluster).map((node) => {
    const same = seen.find(({ url }) => url === node.url);
    if (!same || (node.isSelf && node.state !== 'good')) return node; // a node knows its own trouble best
    return { ...same, isSelf: node.isSelf, holds: node.isSelf ? node.holds : same.holds };
  });
}

function primary({ url, primary: leader, storage, readOnlyReason, waitingAppends, stalledSeconds }) {
  const accepts = stalledSeconds ? 'commits no' : 'accepts';
  const doing = leader ? `primary, ${readOnlyReason ? 'refuses' : accepts} appends` : 'becoming the primary';
  return {
    url, isSelf: true, holds: storage.durable,
    state: storage.failure || stalledSeconds ? 'bad' : readOnlyReason ? 'warn' : 'good',
    says: storage.failure ?? doing + (waitingAppends ? `; ${number.format(waitingAppends)} appends wait` : ''),
  };
}

function passive({ url, storage, site }) {
  const state = storage.failure || site.role === 'FENCED' ? 'bad' : siteTrouble(site) ? 'warn' : 'good';
  return { url, isSelf: true, holds: storage.durable, state, says: storage.failure ?? (site.role === 'FENCED' ? 'fenced' : 'standby') };
}

function secondary({ url, state, health, lane, lastError, remainingSeconds, acknowledged, lag, otherRules, unhealthySince, diverged }) {
  // The primary counts from 0 for a node that has not answered it yet.
  const node = { url, otherRules, holds: acknowledged === 0 && lag > 0 ? undefined : acknowledged };
  const why = (unhealthySince ? ` since ${time(unhealthySince)}` : '') + (lastError ? `: ${lastError}` : '');
  if (diverged) return { ...node, state: 'bad', says: 'has diverged: it keeps committed entries that the primary lacks' };
  if (health === 'UNHEALTHY') return { ...node, state: 'bad', says: `unreachable${why}` };
  if (health === 'SUSPECTED') return { ...node, state: 'warn', says: `does not answer${why}` };
  if (lane === 'BACKING_OFF') return { ...node, state: 'warn', says: `refuses entries${why}` };
  if (otherRules) return { ...node, state: 'warn', says: `has other rules than the primary: ${otherRules.join(', ')}` };
  const left = remainingSeconds ? `, about ${number.format(remainingSeconds)} s left` : '';
  if (state === 'learner') return { ...node, state: 'good', says: `learner, being filled${left}` };
  return left ? { ...node, state: 'warn', says: `catching up${left}` } : { ...node, state: 'good', says: 'follows' };
}

function knownTo(cluster) {
  const { url, end, lag, storage, members, learners } = cluster;
  const others = [...members, ...learners].filter((other) => other !== url && other !== cluster.primary);
  const leader = { url: cluster.primary, state: 'good', says: 'primary', holds: end + (lag ?? 0) };
  return [
    ...(cluster.primary ? [leader] : []),
    {
      url, isSelf: true, holds: storage.durable,
      state: storage.failure || storage.diverged ? 'bad' : cluster.primary && cluster.state !== 'removed' ? 'good' : 'warn',
      says: storage.failure ?? storage.diverged ?? standing(cluster),
    },
    ...others.map((other) => ({
      url: other, state: 'unknown',
      says: cluster.primary ? `see ${host(cluster.primary)}` : 'unknown',
    })),
  ];
}

/** The role of a node that is not the primary. */
function standing({ state, role, primary, logId }) {
  if (state === 'removed') return 'was removed from the members';
  if (role === 'CANDIDATE') return 'candidate';
  if (!logId) return 'has no log yet';
  if (!primary) return 'no heartbeat from a primary';
  return state === 'learner' ? 'learner, being filled' : 'follows';
}
