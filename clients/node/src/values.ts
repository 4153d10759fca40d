// Turns the values of an application into messages.

/** Unlike `instanceof`, this also works for the values of another realm, such as those of Jest. */
const kindOf = (value: unknown) => Object.prototype.toString.call(value).slice('[object '.length, -1);

/** JSON would silently turn these values into `null` or `{}`. */
function refuseLoss(this: Record<string, unknown>, name: string, value: unknown): unknown {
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
  const text = typeof value === 'string' ? value : (JSON.stringify(value, refuseLoss) as string | undefined);
  if (text === undefined) throw new TypeError(`A value of the type ${typeof value} cannot be stored as JSON`);
  const half = text.search(/\p{Surrogate}/u);
  if (half >= 0) throw new TypeError(`A text has half of a surrogate pair, as of a cut emoji, at index ${half}`);
  return text;
}
