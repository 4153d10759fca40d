// A real log for tests.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Delivery } from './entry.js';
import { LogError } from './errors.js';
import { Log, optionsFromEnv } from './log.js';
import { Nodes } from './nodes.js';
import type { ConsumeOptions } from './options.js';

const CLEAN_MS = 30_000;
const STOP_MS = 60_000;

/** The wait for a handler that a test has left running. */
const HANDLER_MS = 3_000;

/** Knows its consumers, because one that a test has left running would take the entries of the next test. */
class FixtureLog extends Log {
  #end = new AbortController();
  #running: Promise<unknown>[] = [];

  override consume<T = unknown>(name: string, streams: string, handler: (entry: Delivery<T>) => unknown, options: ConsumeOptions = {}): Promise<void> {
    const signal = AbortSignal.any([this.#end.signal, ...(options.signal ? [options.signal] : [])]);
    const consumer = super.consume(name, streams, handler, { ...options, signal });
    this.#running.push(consumer.catch(() => undefined));
    return consumer.then(); // so a failure that the test ignores still counts as unhandled
  }

  async stopConsumers(): Promise<void> {
    this.#end.abort();
    this.#end = new AbortController();
    await Promise.race([Promise.all(this.#running.splice(0)), sleep(HANDLER_MS, undefined, { ref: false })]);
  }
}

/** Starts `replicated-log dev`, or uses the nodes in REPLICATEDLOG_TEST_URL. REPLICATEDLOG_JAR names the program's jar. */
export class TestLog {
  readonly #log: FixtureLog;

  private constructor(
    readonly url: string,
    private readonly node?: ChildProcess,
  ) {
    this.#log = new FixtureLog(url, optionsFromEnv());
  }

  /** A client of this log. */
  get log(): Log {
    return this.#log;
  }

  static async start(): Promise<TestLog> {
    const { REPLICATEDLOG_TEST_URL: given, REPLICATEDLOG_JAR: jar } = process.env;
    if (given) return new TestLog(given);
    const program = jar ? 'java' : 'replicated-log';
    // The node ends with its standard input, so also if the tests are killed.
    const node = spawn(program, [...(jar ? ['-jar', jar] : []), 'dev', '--port', '0', '--until-eof'], { stdio: ['pipe', 'pipe', 'inherit'] });
    const url = await new Promise<string>((resolve, reject) => {
      createInterface(node.stdout).once('line', resolve);
      node.once('error', () => reject(new LogError(`${program} is not installed; install it, or set REPLICATEDLOG_JAR or REPLICATEDLOG_TEST_URL`)));
      node.once('close', (status) => reject(new LogError(`replicated-log dev has ended with status ${status}; see its standard error`)));
    });
    return new TestLog(url, node);
  }

  /** Starts a new, empty log. Only a primary with the testing API does that. */
  async empty(): Promise<void> {
    await this.#log.stopConsumers();
    for (const url of this.url.split(',')) {
      const nodes = new Nodes(url, optionsFromEnv());
      if (await nodes.clean(performance.now() + CLEAN_MS).finally(() => nodes.close())) return;
    }
    throw new LogError(`None of ${this.url} is the primary, which alone can empty the log`);
  }

  async stop(): Promise<void> {
    await this.#log.stopConsumers();
    await this.#log.close();
    if (this.node?.exitCode === null && this.node.signalCode === null) {
      this.node.stdin?.end();
      await once(this.node, 'close');
    }
  }
}

/** The hooks of `node:test`, or those of Vitest. */
export type Hooks = { beforeEach: (action: () => Promise<void>) => void } & (
  | { after: (action: () => Promise<void>) => void }
  | { afterAll: (action: () => Promise<void>, timeoutMs?: number) => void }
);

/**
 * Gives the tests of a file one node, with an empty log for each test. REPLICATEDLOG_URL then names that log, so
 * `Log.fromEnv()` finds it. Await it at the top of the file.
 */
export async function useTestLog(hooks: Hooks): Promise<Log> {
  const node = await TestLog.start();
  process.env.REPLICATEDLOG_URL = node.url;
  hooks.beforeEach(() => node.empty());
  if ('afterAll' in hooks) hooks.afterAll(() => node.stop(), STOP_MS);
  else hooks.after(() => node.stop());
  return node.log;
}
