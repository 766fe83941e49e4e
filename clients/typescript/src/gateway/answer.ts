import type { Bytes } from '../encoding/bytes.ts';
import * as json from '../encoding/json.ts';
import { FormatError, parsing, WalrusError, type WalrusErrorCode } from '../errors.ts';
import { collect } from '../streams.ts';
import type { Exchange } from './exchange.ts';

const MAX_JSON_BYTES = 16 << 20;
const MAX_ERROR_BYTES = 64 << 10;
const MAX_MESSAGE_LENGTH = 500;

const envelope = json.record({
  error: json.record({ message: json.text, details: json.list(json.record({ reason: json.optional(json.text) })) }),
});

/** A gateway's answer. Its body must be read, which releases the connection. */
export class Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly #body: ReadableStream<Bytes> | null;
  readonly #exchange: Exchange;
  readonly #timeout: number;

  constructor(response: Response, exchange: Exchange, timeout: number) {
    this.status = response.status;
    this.headers = response.headers;
    this.#body = response.body;
    this.#exchange = exchange;
    this.#timeout = timeout;
  }

  async *parts(): AsyncGenerator<Bytes, void> {
    const reader = this.#body?.getReader();
    let isComplete = false;
    try {
      while (reader) {
        const { done, value } = await this.#exchange.wait(() => reader.read(), this.#timeout);
        if (done) break;
        yield value;
      }
      isComplete = true;
    } finally {
      this.#exchange.end(isComplete);
    }
  }

  bytes(limit: number): Promise<Bytes> {
    return collect(this.parts(), limit);
  }

  async json<T>(shape: json.Shape<T>): Promise<T> {
    const text = new TextDecoder().decode(await this.bytes(MAX_JSON_BYTES));
    return parsing('VerificationFailed', "The gateway's response", () => json.parse(text, shape));
  }

  /** Closes the connection without reading the body. */
  discard(): void {
    this.#exchange.end(false);
  }

  /** The error that an unsuccessful answer stands for. */
  async toError(): Promise<WalrusError> {
    const { message, reason } = explain(await this.#readStart());
    const seconds = Number(this.headers.get('Retry-After'));
    const shown = message
      .slice(0, MAX_MESSAGE_LENGTH)
      .replace(/\p{Cc}+/gu, ' ')
      .trim();
    // Something that is missing has a reason of its own.
    if (reason === 'NOT_FOUND') {
      return new WalrusError('Refused', `The gateway lacks a route, and may need a newer release: ${shown}`, {
        status: this.status,
        reason,
      });
    }
    return new WalrusError(codeOf(this.status), `The gateway returned ${this.status}${shown && `: ${shown}`}`, {
      status: this.status,
      reason,
      retryAfter: seconds > 0 ? 1000 * seconds : undefined,
    });
  }

  async #readStart(): Promise<string> {
    const decoder = new TextDecoder();
    let text = '';
    for await (const part of this.parts()) {
      text += decoder.decode(part, { stream: true });
      if (text.length > MAX_ERROR_BYTES) break;
    }
    return text;
  }
}

function explain(body: string): { message: string; reason?: string | undefined } {
  try {
    const { error } = json.parse(body, envelope);
    return { message: error.message, reason: error.details[0]?.reason };
  } catch (error) {
    // Proxies, and a gateway that refuses a malformed request, answer in plain text.
    if (error instanceof FormatError) return { message: body };
    throw error;
  }
}

function codeOf(status: number): WalrusErrorCode {
  if (status === 404) return 'NotFound';
  if (status === 402) return 'PaymentRequired';
  return [408, 429, 500, 502, 503, 504].includes(status) ? 'Unavailable' : 'Refused';
}
