// Turns the values of an application into messages, and back.

/** The types of TypeScript lack these two features. */
const exactJson = JSON as unknown as {
  rawJSON(text: string): unknown;
  parse(text: string, reviver: (name: string, value: unknown, context: { source?: string }) => unknown): unknown;
};

/** Unlike `instanceof`, this also works for the values of another realm, such as those of Jest. */
const kindOf = (value: unknown) => Object.prototype.toString.call(value).slice('[object '.length, -1);

/** Writes a `BigInt` as its digits, and rejects what JSON would silently turn into `null` or `{}`. */
function withoutLoss(this: Record<string, unknown>, name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return exactJson.rawJSON(String(value));
  const given = this[name]; // before its toJSON
  if (typeof given !== 'number' && typeof given !== 'object') return value;
  if ((typeof given === 'number' || kindOf(given) === 'Date') && !Number.isFinite(Number(given))) {
    throw new TypeError(`${String(given)} cannot be stored as JSON`);
  }
  const kind = kindOf(value);
  const isHollow = !['Object', 'Array', 'Null', 'Undefined', 'Number', 'String', 'Boolean', 'BigInt'].includes(kind) && Object.keys(value as object).length === 0;
  if (isHollow || kind === 'Error') throw new TypeError(`${kind === 'Error' ? String(given) : `A value of the type ${kind}`} cannot be stored as JSON`);
  return value;
}

/** `Object.entries` would find nothing in a Map, and the characters in a string. */
export function membersOf<T>(given: Readonly<Record<string, T>>, name: string, example: string): [string, T][] {
  const isEmptyArray = Array.isArray(given) && given.length === 0;
  if (typeof given !== 'object' || given === null || (Symbol.iterator in given && !isEmptyArray)) {
    throw new TypeError(`${name} must be an object, as in ${example}, not a value of the type ${kindOf(given)}`);
  }
  return Object.entries(given);
}

export function textOf(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value, withoutLoss) as string | undefined);
  if (text === undefined) throw new TypeError(`A value of the type ${typeof value} cannot be stored as JSON`);
  const half = text.search(/\p{Surrogate}/u);
  if (half >= 0) throw new TypeError(`A text has half of a surrogate pair, as of a cut emoji, at index ${half}`);
  return text;
}

/** The value of a message that is JSON; otherwise its text. An integer that is not safe as a `number` becomes a `BigInt`. */
export function valueOf(message: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(message);
  } catch {
    return message;
  }
  if (!/\d{16}/.test(message)) return value; // a reviver is slow, and shorter integers are safe
  return exactJson.parse(message, (_name, parsed, { source = '' }) => (!Number.isSafeInteger(parsed) && /^-?\d+$/.test(source) ? BigInt(source) : parsed));
}
