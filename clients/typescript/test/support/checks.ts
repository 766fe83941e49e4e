import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { parseRoot, type Root } from '../../src/collections/root.ts';
import { WalrusError, type WalrusErrorCode } from '../../src/index.ts';

/** Returns the error with which the call fails. */
export async function failure(call: Promise<unknown>, code: WalrusErrorCode, message = /./): Promise<WalrusError> {
  const error = await call.then(
    () => assert.fail(`Expected ${code}, but the call succeeded.`),
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof WalrusError) || error.code !== code) throw error;
  assert.match(error.message, message);
  return error;
}

/** Unlike `deepEqual`, it does not print megabytes when they differ. */
export function assertBytes(actual: Uint8Array, expected: Uint8Array): void {
  assert.deepEqual({ length: actual.length, sha256: sha256(actual) }, { length: expected.length, sha256: sha256(expected) });
}

export function parsePublicRoot(bytes: Uint8Array): Root {
  const root = parseRoot(Uint8Array.from(bytes));
  assert.ok(!('sealed' in root));
  return root;
}

export function sha256(bytes: Uint8Array | string): string {
  return createHash('sha256').update(bytes).digest('hex');
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

export function flipped(bytes: Uint8Array, index: number): Uint8Array<ArrayBuffer> {
  const copy = Uint8Array.from(bytes);
  copy[index] = (bytes[index] ?? assert.fail(`There is no byte ${index}.`)) ^ 1;
  return copy;
}
