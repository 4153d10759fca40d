// Prints what a package exports, one fact a line: exports.js TARBALL. system-tests/released/README.md describes the lists.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import ts from 'typescript';

const modules = fileURLToPath(new URL('../node_modules', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'exports-'));
const lines = new Set();

/** @type {ts.TypeChecker} */
let checker;

/** @param {ts.Type} type */
const text = (type) => checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.InTypeAlias);

/** @param {ts.Symbol} member */
function isOwnAndPublic({ name, declarations: [declaration] = [] }) {
  return (
    declaration?.getSourceFile().fileName.startsWith(join(folder, 'package')) &&
    !/^(#|__)/.test(name) &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private)
  );
}

/**
 * An input may accept more types later, so each one has its line.
 * @param {string} owner @param {string} name @param {ts.Type} type @param {boolean} isOptional
 */
function input(owner, name, type, isOptional) {
  for (const one of type.isUnion() ? type.types : [type]) lines.add(`${owner} takes ${name}: ${text(one)}`);
  if (!isOptional) lines.add(`${owner} requires ${name}`);
}

/** @param {string} name @param {readonly ts.Signature[]} signatures */
function calls(name, signatures) {
  for (const signature of signatures) {
    const { declaration, parameters } = signature;
    if (declaration && ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) continue;
    lines.add(name).add(`${name} returns ${text(signature.getReturnType())}`);
    parameters.forEach((parameter, index) =>
      input(name, `argument ${index + 1}`, checker.getTypeOfSymbol(parameter), checker.isOptionalParameter(parameter.valueDeclaration)),
    );
  }
}

/** @param {string} owner @param {ts.Type} type */
function members(owner, type) {
  for (const member of type.getProperties().filter(isOwnAndPublic)) {
    const own = checker.getTypeOfSymbol(member);
    if (owner.endsWith('Options')) input(owner, member.name, own, Boolean(member.flags & ts.SymbolFlags.Optional));
    else if (member.flags & ts.SymbolFlags.Method) calls(`${owner}.${member.name}`, own.getCallSignatures());
    else lines.add(`${owner}.${member.name} is ${text(own)}`);
  }
}

/** @param {string} name @param {ts.Symbol} symbol */
function declared(name, symbol) {
  lines.add(name);
  if (symbol.flags & ts.SymbolFlags.TypeAlias) lines.add(`${name} is ${text(checker.getDeclaredTypeOfSymbol(symbol))}`);
  else if (symbol.flags & ts.SymbolFlags.Type) members(name, checker.getDeclaredTypeOfSymbol(symbol));
  if (symbol.flags & ts.SymbolFlags.Value) {
    const value = checker.getTypeOfSymbol(symbol);
    calls(name, value.getCallSignatures());
    calls(`${name} constructor`, value.getConstructSignatures());
    members(`${name} static`, value);
  }
}

/** @param {string} name @param {unknown} value */
function loaded(name, value) {
  lines.add(`${name} exists at run time`);
  for (let base = Object.getPrototypeOf(value); base?.name; base = Object.getPrototypeOf(base)) lines.add(`${name} is a ${base.name}`);
}

try {
  execFileSync('tar', ['xzf', process.argv[2], '-C', folder]);
  symlinkSync(modules, join(folder, 'node_modules'));
  const file = (path) => join(folder, 'package', path);
  const manifest = JSON.parse(readFileSync(file('package.json'), 'utf8'));
  const entries = Object.entries(manifest.exports);
  const program = ts.createProgram(
    entries.map(([, entry]) => file(entry.types)),
    { strict: true, target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.NodeNext, types: ['node'], typeRoots: [join(modules, '@types')] },
  );
  checker = program.getTypeChecker();
  for (const [path, entry] of entries) {
    const module = posix.join(manifest.name, path);
    for (const symbol of checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file(entry.types))))) {
      declared(`${module} ${symbol.name}`, symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
    }
    for (const [name, value] of Object.entries(await import(pathToFileURL(file(entry.default))))) loaded(`${module} ${name}`, value);
  }
  console.log([...lines].sort().join('\n'));
} finally {
  rmSync(folder, { recursive: true });
}
