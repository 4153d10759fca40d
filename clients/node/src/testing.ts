// A real log for tests.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Delivery } from './entry.js';
import { LogError } from './errors.js';
import { Log, optionsFromEnv } from './log.js';
import { FIXTURE_URL, Nodes } from './nodes.js';
import type { ConsumeOptions } from './options.js';
import { now, pause } from './time.js';

const CLEAN_MS = 30_000;
const START_MS = 120_000;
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
    const stopped = new AbortController();
    void Promise.all(this.#running.splice(0)).then(() => stopped.abort());
    await pause(HANDLER_MS, stopped.signal);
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
    if (process.platform === 'win32') {
      throw new LogError('A node cannot run on Windows; run replicated-log dev in a container or in WSL, and set REPLICATEDLOG_TEST_URL');
    }
    const program = jar ? 'java' : 'replicated-log';
    // The node ends with its standard input, so also if the tests are killed.
    const node = spawn(program, [...(jar ? ['-jar', jar] : []), 'dev', '--port', '0', '--until-eof'], { stdio: ['pipe', 'pipe', 'inherit'] });
    const url = await new Promise<string>((resolve, reject) => {
      createInterface(node.stdout).on('line', (line) => line.startsWith('http://') && resolve(line)); // Java may print lines of its own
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
      if (await nodes.clean(now() + CLEAN_MS).finally(() => nodes.close())) return;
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

/** From now on, each client of `Log.fromEnv()` uses the test's log, also one that was made before. */
async function startForAllClients(): Promise<TestLog> {
  const node = await TestLog.start();
  process.env.REPLICATEDLOG_URL = process.env[FIXTURE_URL] = node.url;
  return node;
}

/** Gives the tests of a file one node, with an empty log for each test. `Log.fromEnv()` then uses that log. Await it at the top of the file. */
export async function useTestLog(hooks: Hooks): Promise<Log> {
  const node = await startForAllClients();
  if ('afterAll' in hooks) {
    hooks.beforeEach(() => node.empty());
    hooks.afterAll(() => node.stop(), STOP_MS);
  } else {
    let isInTest = false; // the hook also runs before each subtest
    hooks.beforeEach(async (test?: { after?: (action: () => void) => void }) => {
      if (isInTest) return;
      isInTest = test?.after !== undefined;
      test?.after?.(() => (isInTest = false));
      await node.empty();
    });
    hooks.after(() => node.stop());
  }
  return node.log;
}

type Hook = (action: () => Promise<void>, timeoutMs?: number) => void;

/** As `useTestLog`, for a file that cannot await at its top, as with Jest. Use the result only inside tests and hooks. */
export function setUpTestLog({ beforeAll, beforeEach, afterAll }: Record<'beforeAll' | 'beforeEach' | 'afterAll', Hook>): { readonly log: Log } {
  let node: TestLog | undefined;
  beforeAll(async () => void (node = await startForAllClients()), START_MS);
  beforeEach(async () => node?.empty(), CLEAN_MS);
  afterAll(async () => node?.stop(), STOP_MS);
  return {
    get log() {
      if (!node) throw new LogError('The test log starts in beforeAll; use it inside a test');
      return node.log;
    },
  };
}
