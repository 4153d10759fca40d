// Single requests over HTTP, and the causes of their failures.

import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import { createSecureContext } from 'node:tls';
import { History } from './history.js';
import { clearTimeout, setTimeout } from './time.js';

/** A node closes an idle connection after 75 s. */
const IDLE_MS = 60_000;

export const TIME_OUT = 'no answer in time (check the network, and the load of that machine)';

export interface Failure {
  why: string;
  mayBeStored?: boolean;
  isHopeless?: boolean;
  isWrongLog?: boolean;
}

export interface Response {
  status: number;
  reason: string;
  history: History;
  lastEntry: string;
  text: string;
}

export class Connections {
  readonly #plain = new http.Agent({ keepAlive: true, timeout: IDLE_MS });
  readonly #secure: https.Agent;

  /** The file may have an intermediate authority, as for curl. */
  constructor(caFile?: string) {
    const ca = caFile === undefined ? undefined : new TextDecoder().decode(readFileSync(caFile));
    if (ca?.includes('BEGIN CERTIFICATE') === false) throw new TypeError(`${caFile} is no PEM file with certificates`);
    const trust = ca === undefined ? {} : { secureContext: createSecureContext({ ca, allowPartialTrustChain: true }) };
    this.#secure = new https.Agent({ keepAlive: true, timeout: IDLE_MS, ...trust });
  }

  /**
   * @param silenceMs the longest time without a part of the answer; a long answer may take any time
   * @param isBackground the process may end before the answer
   */
  exchange(url: string, headers: Record<string, string>, body: string | undefined, silenceMs: number, signal?: AbortSignal, isBackground = false): Promise<Response | Failure> {
    const isSecure = url.startsWith('https:');
    const options = { method: body === undefined ? 'GET' : 'POST', headers, agent: isSecure ? this.#secure : this.#plain };
    return new Promise((resolve) => {
      const request = (isSecure ? https : http).request(url, options);
      let isConnected = false;
      const end = (result: Response | Failure) => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', giveUp);
        resolve(result);
      };
      const giveUp = () => {
        end({ why: TIME_OUT, mayBeStored: isConnected });
        request.destroy();
      };
      const fail = (error: Error) => end({ ...causeOf(error), mayBeStored: isConnected });
      const timer = setTimeout(giveUp, silenceMs);
      if (isBackground) timer.unref();
      signal?.addEventListener('abort', giveUp);
      request.on('error', fail).once('socket', (socket) => {
        if (isBackground) socket.unref();
        if (request.reusedSocket) isConnected = true;
        else socket.once(isSecure ? 'secureConnect' : 'connect', () => (isConnected = true));
      });
      request.once('response', (response) => {
        const parts: Buffer[] = [];
        response.on('error', fail).on('data', (part: Buffer) => parts.push(part) && timer.refresh());
        response.once('end', () => {
          const { statusCode: status = 0, statusMessage = '', headers: { 'www-authenticate': challenge, 'log-id': logId = '', 'log-forks': forks = '', 'log-last-entry': lastEntry = '' } } = response;
          end({ status, reason: challenge ?? statusMessage, history: new History(String(logId), String(forks)), lastEntry: String(lastEntry), text: Buffer.concat(parts).toString() });
        });
      });
      if (signal?.aborted) giveUp();
      else request.end(body);
    });
  }

  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

function causeOf({ code = '', message }: NodeJS.ErrnoException): Failure {
  const hopeless = (why: string) => ({ why, isHopeless: true });
  if (/^CERT_(HAS_EXPIRED|NOT_YET_VALID)/.test(code)) {
    return hopeless('its certificate has expired or is not valid yet (renew it, or correct the clocks)');
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return hopeless('its certificate is for another host (call a name that it has, or add this name to it)');
  }
  if (/SELF_SIGNED|CERT_SIGNATURE|UNABLE_TO_(VERIFY|GET)/.test(code)) {
    return hopeless('its certificate is from an unknown authority (name that authority in REPLICATEDLOG_CACERT)');
  }
  if (code.includes('CERT')) return hopeless(`its certificate is refused: ${message}`);
  if (/wrong.version|packet.length|record.layer/i.test(code + message)) return hopeless('the port has no TLS (use http://)');
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return { why: 'unknown host (check the name in the URL)' };
  if (code === 'ECONNREFUSED') return { why: 'connection refused (check that the server runs, and its port)' };
  if (code === 'EHOSTUNREACH' || code === 'ENETUNREACH') return { why: 'no route to the host (check the network)' };
  return { why: 'the connection ended without an answer (a port with TLS needs https://)' };
}
