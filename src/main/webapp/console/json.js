// Shows messages that are JSON in a readable form. Numbers keep their digits, which JSON.parse would round.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/** Deeper levels are not indented further, and their values get no path, so that the result grows no faster than the message. */
const MOST_LEVELS = 20;

/**
 * @typedef {object} Piece
 * @property {string} text
 * @property {string} [path] of a string, a number or a boolean, as the node's filter takes it
 * @property {string} [value] the text with which the node compares
 */

/**
 * Returns whether a message is a JSON object or array.
 * @param {string} message
 */
function isJson(message) {
  try {
    return /^\s*[{[]/.test(message) && typeof JSON.parse(message) === 'object';
  } catch {
    return false;
  }
}

/**
 * Splits a message so that each member of its JSON is on a line of its own. Any other message is one piece.
 * @param {string} message
 * @returns {Generator<Piece>}
 */
export function* pieces(message) {
  if (!isJson(message)) {
    yield { text: message };
    return;
  }
  /** @type {(string | null)[]} the name of the present member at each level; null in an array */
  const names = [];
  const line = () => `\n${'  '.repeat(Math.min(names.length, MOST_LEVELS))}`;
  let last = '';
  for (const [token] of message.matchAll(TOKEN)) {
    if (token === '{' || token === '[') {
      names.push(token === '{' ? '' : null);
      yield { text: token + line() };
    } else if (token === '}' || token === ']') {
      names.pop();
      yield { text: line() + token };
    } else if (token === ',' || token === ':') {
      yield { text: token === ',' ? token + line() : ': ' };
    } else {
      const value = token.startsWith('"') ? JSON.parse(token) : token;
      const text = token.startsWith('"') ? JSON.stringify(value) : token;
      const isName = names.at(-1) !== null && last !== ':';
      if (isName && names.length > 0) names[names.length - 1] = value;
      const hasPath = !isName && !/^(null|[{[])/.test(token) && names.length <= MOST_LEVELS;
      yield hasPath ? { text, value, path: names.filter((name) => name !== null).join('.') } : { text };
    }
    last = token;
  }
}
