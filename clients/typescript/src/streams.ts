import { type Bytes, concat } from './encoding/bytes.ts';
import { requireInteger, WalrusError } from './errors.ts';

export interface Range {
  readonly start: number;
  /** Exclusive, and infinite for all that follows. */
  readonly end: number;
}

/** Random access to the stored bytes of a blob. */
export interface StoredBlob {
  read(range: Range): AsyncIterable<Bytes>;
  /** Returns the blob's size, or undefined if the gateway does not report it. */
  findSize(): Promise<number | undefined>;
}

export const WHOLE: Range = { start: 0, end: Number.POSITIVE_INFINITY };

export function rangeOf({ offset = 0, length }: { offset?: number | undefined; length?: number | undefined }): Range {
  requireInteger('offset', offset, 0);
  if (length !== undefined) requireInteger('length', length, 0);
  return { start: offset, end: offset + (length ?? WHOLE.end) };
}

/** Joins the parts, and stops a gateway that sends more than `limit` bytes. */
export async function collect(parts: AsyncIterable<Bytes>, limit = Number.POSITIVE_INFINITY): Promise<Bytes> {
  const received: Bytes[] = [];
  let length = 0;
  for await (const part of parts) {
    length += part.length;
    if (length > limit) throw new WalrusError('VerificationFailed', `The gateway's response has more than ${limit} bytes.`);
    received.push(part);
  }
  return concat(received);
}

/** Waits for the first part, so that a missing file fails the call and not the stream. Later parts are fetched on demand. */
export async function openStream(
  produce: (signal: AbortSignal) => AsyncGenerator<Bytes, void>,
  signal: AbortSignal | undefined,
): Promise<ReadableStream<Bytes>> {
  const cancelled = new AbortController();
  const parts = produce(signal ? AbortSignal.any([signal, cancelled.signal]) : cancelled.signal);
  let first: IteratorResult<Bytes, void> | undefined = await parts.next();
  const source: UnderlyingDefaultSource<Bytes> = {
    async pull(stream) {
      const next = first ?? (await parts.next());
      first = undefined;
      signal?.throwIfAborted();
      if (next.done) stream.close();
      else stream.enqueue(next.value);
    },
    async cancel(reason: unknown) {
      cancelled.abort(reason);
      await parts.return();
    },
  };
  return new ReadableStream(source, { highWaterMark: 0 });
}
