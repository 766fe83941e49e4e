import type { Bytes } from '../encoding/bytes.ts';
import { WalrusError } from '../errors.ts';
import type { Answer } from '../gateway/answer.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { Range } from '../streams.ts';

/** Streams a range of a blob as the gateway sends it, unchecked. After a failure it resumes where it stopped. */
export async function* download(
  gateway: Gateway,
  blobId: string,
  range: Range,
  signal: AbortSignal | undefined,
): AsyncGenerator<Bytes, void> {
  const retries = gateway.retries(signal);
  let position = range.start;
  while (position < range.end) {
    try {
      for await (const part of request(gateway, blobId, { start: position, end: range.end }, signal)) {
        position += part.length;
        retries.reached(position);
        yield part;
      }
      return;
    } catch (error) {
      // The range begins after the blob's last byte.
      if (error instanceof WalrusError && error.status === 416) return;
      await retries.pauseAfter(error);
    }
  }
}

async function* request(gateway: Gateway, blobId: string, range: Range, signal: AbortSignal | undefined): AsyncGenerator<Bytes, void> {
  const last = Number.isFinite(range.end) ? range.end - 1 : '';
  const headers = range.start === 0 && last === '' ? {} : { Range: `bytes=${range.start}-${last}` };
  const answer = await gateway.send(`v1/blobs/${blobId}`, { headers, signal });
  let position = startOf(answer, range);
  for await (const part of answer.parts()) {
    const wanted = part.subarray(Math.max(range.start - position, 0), range.end - position);
    position += part.length;
    if (wanted.length > 0) yield wanted;
    if (position > range.end) return;
  }
}

/** A proxy may ignore the range, and send the whole blob. */
function startOf(answer: Answer, range: Range): number {
  if (answer.status !== 206) return 0;
  const sent = answer.headers.get('Content-Range');
  if (sent?.startsWith(`bytes ${range.start}-`)) return range.start;
  answer.discard();
  throw new WalrusError('VerificationFailed', `The gateway was asked for the bytes from ${range.start}, but sent another range.`);
}
