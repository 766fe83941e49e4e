import { test } from 'node:test';
import { type BlobCase, casesOf, checkBlobId, isSmall } from '../support/vectors.ts';

test('large blobs, and those of many shards, have their ids', async () => {
  for (const item of casesOf<BlobCase>('blobs.json', (other) => !isSmall(other))) await checkBlobId(item);
});
