// Shows messages that are JSON in a readable form. Numbers keep their digits, which JSON.parse would round.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/** Deeper levels are not indented further, so that the result grows no faster than the message. */
const MOST_LEVELS = 20;

/**
 * Returns whether a message is a JSON object or array.
 * @param {string} message
 */
export function isJson(message) {
  try {
    return /^\s*[{[]/.test(message) && typeof JSON.parse(message) === 'object';
  } catch {
    return false;
  }
}

/**
 * Puts each member of a JSON message on a line of its own. Any other message stays as it is.
 * @param {string} message
 */
export function indented(message) {
  if (!isJson(message)) return message;
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.min(depth, MOST_LEVELS))}`;
  return Array.from(message.matchAll(TOKEN), ([token]) => {
    if (token === '{' || token === '[') {
      depth++;
      return token + line();
    }
    if (token === '}' || token === ']') {
      depth--;
      return line() + token;
    }
    if (token === ',') return token + line();
    if (token === ':') return ': ';
    return token.startsWith('"') ? JSON.stringify(JSON.parse(token)) : token;
  }).join('');
}
