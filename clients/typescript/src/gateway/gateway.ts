import type { Bytes } from '../encoding/bytes.ts';
import type { Shape } from '../encoding/json.ts';
import { requireInteger } from '../errors.ts';
import type { CallOptions, WalrusClientOptions } from '../options.ts';
import { Answer } from './answer.ts';
import { Exchange } from './exchange.ts';
import { Retries } from './retries.ts';

const BYTES_PER_TIMEOUT = 4 << 20;

export type Query = Record<string, string | number | boolean | undefined>;

export interface GatewayRequest extends CallOptions {
  readonly method?: string;
  readonly query?: Query;
  readonly headers?: Record<string, string>;
  readonly body?: Bytes;
  /** The bytes that the gateway must receive or store before it can answer. */
  readonly work?: number;
}

/** Sends requests to one gateway. */
export class Gateway {
  readonly maxAttempts: number;
  readonly url: URL;
  readonly #retryDelay: number;
  readonly #timeout: number;
  readonly #fetch: (url: URL, request: RequestInit) => Promise<Response>;

  constructor(url: string | URL, options: WalrusClientOptions) {
    this.url = baseOf(url);
    this.maxAttempts = options.maxAttempts ?? 4;
    this.#retryDelay = options.retryDelay ?? 1000;
    this.#timeout = options.timeout ?? 100_000;
    this.#fetch = (target, request) => (options.fetch ?? fetch)(target, request);
    requireInteger('maxAttempts', this.maxAttempts, 1);
    requireInteger('retryDelay', this.#retryDelay, 0);
    requireInteger('timeout', this.#timeout, 1);
  }

  retries(signal: AbortSignal | undefined): Retries {
    return new Retries(this.maxAttempts, this.#retryDelay, signal);
  }

  /** Makes one attempt, and throws unless the answer is a success. */
  async send(path: string, request: GatewayRequest): Promise<Answer> {
    const url = new URL(path, this.url);
    for (const [name, value] of Object.entries(request.query ?? {})) {
      if (value !== undefined) url.searchParams.set(name, String(value));
    }
    const headers = new Headers(request.headers);
    const exchange = new Exchange(this.url.origin, request.signal);
    const init = { method: request.method ?? 'GET', headers, body: request.body ?? null, signal: exchange.signal };
    const timeout = Math.round(this.#timeout * (1 + (request.work ?? 0) / BYTES_PER_TIMEOUT));
    const response = await exchange.wait(() => this.#fetch(url, init), timeout);
    const answer = new Answer(response, exchange, this.#timeout);
    if (!response.ok) throw await answer.toError();
    return answer;
  }

  /** Gets JSON, with retries. */
  get<T>(path: string, query: Query, shape: Shape<T>, signal: AbortSignal | undefined): Promise<T> {
    const request = { query, headers: { Accept: 'application/json' }, signal };
    return this.retries(signal).run(async () => (await this.send(path, request)).json(shape));
  }
}

/** A gateway behind a proxy may have a path. */
function baseOf(url: string | URL): URL {
  const base = URL.canParse(url) ? new URL(url) : undefined;
  if (base?.protocol !== 'http:' && base?.protocol !== 'https:') {
    throw new TypeError(`Invalid gateway ${JSON.stringify(url)}: expected a URL that starts with http:// or https://.`);
  }
  if (base.username || base.password)
    throw new TypeError("A gateway's URL cannot have a user or password. Send them with the fetch option.");
  if (!base.pathname.endsWith('/')) base.pathname += '/';
  return base;
}
