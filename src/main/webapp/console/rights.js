// The rights of the token, by the rules of docs/operate/access-control.md. The page uses them to offer only what the node will accept.

/** The streams of consumers. */
export const OF_CONSUMER = /^(consumer|failed):/;

/**
 * Returns whether a name or a prefix with * covers another one. A prefix covers the streams of consumers only if it starts as they do.
 * @param {string} pattern
 * @param {string} streams
 */
export function covers(pattern, streams) {
  if (!pattern.endsWith('*')) return pattern === streams;
  return streams.startsWith(pattern.slice(0, -1)) && OF_CONSUMER.test(pattern) === OF_CONSUMER.test(streams);
}

export class Rights {
  /** @param {string[]} roles */
  constructor(roles = ['log-admin']) {
    this.roles = roles;
  }

  /** @param {string} role an unlimited one */
  has(role) {
    return this.roles.includes(role) || this.roles.includes('log-admin');
  }

  /**
   * The names and prefixes of the limited roles.
   * @param {'reader' | 'writer'} kind
   */
  patterns(kind) {
    const of = (/** @type {string} */ start) => this.roles.filter((role) => role.startsWith(start)).map((role) => role.slice(start.length));
    return [...of(`log-${kind}:`), ...of('log-consumer:').flatMap((name) => [`consumer:${name}`, `failed:${name}`])];
  }

  /**
   * @param {'reader' | 'writer'} kind
   * @param {string} streams empty for the whole log
   */
  may(kind, streams) {
    const hasConsumers = streams.endsWith('*') && ['consumer:', 'failed:'].some((start) => start.slice(0, -1).startsWith(streams.slice(0, -1)));
    return this.has(`log-${kind}`) || (streams !== '' && !hasConsumers && this.patterns(kind).some((pattern) => covers(pattern, streams)));
  }

  /** @param {'reader' | 'writer'} kind */
  maySome(kind) {
    return this.has(`log-${kind}`) || this.patterns(kind).length > 0;
  }
}
