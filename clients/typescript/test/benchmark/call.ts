// Makes one call for `Walrus.Benchmarks features`, checks it, and prints its result.
// Usage: node call.ts CALL PATH ARGUMENT KEY_FILE, with WALRUS_URL and WALRUS_WALLET. An empty KEY_FILE turns encryption off.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EncryptionKey, WalrusAccount, WalrusClient } from '../../src/index.ts';
import { openFile, readFolder } from '../../src/node.ts';

const [name = '', path = '', argument = '', keyFile = ''] = process.argv.slice(2);
const { WALRUS_URL: url, WALRUS_WALLET: wallet } = process.env;
assert(url && wallet, 'Set WALRUS_URL and WALRUS_WALLET.');
const walrus = new WalrusClient(url, {
  account: WalrusAccount.parse(await readFile(wallet, 'utf8')),
  encryption: keyFile ? new EncryptionKey(await readFile(keyFile)) : undefined,
});

const calls: Record<string, () => Promise<string | number>> = {
  async balance() {
    return String(await walrus.account.getBalance());
  },
  async store() {
    assert(argument === 'full' || argument === 'balanced');
    return (await walrus.store(await openFile(path), { encoding: argument })).blobId;
  },
  async read() {
    return compare(await readFile(path), await walrus.read(argument));
  },
  async readRange() {
    const file = await openFile(path);
    const offset = Math.floor(file.size / 2);
    return compare(await file.read(offset, 100), await walrus.read(argument, { offset, length: 100 }));
  },
  async publish() {
    const update = argument ? { previous: argument, allowLeftovers: true } : {};
    return (await walrus.collections.publish(await readFolder(path), update)).collectionId;
  },
  async list() {
    return (await Array.fromAsync((await walrus.collections.open(argument)).list())).length;
  },
  async readFiles() {
    const collection = await walrus.collections.open(argument);
    let bytes = 0;
    for (const file of ['wide/item-0.bin', 'wide/item-2.bin', 'wide/item-4.bin']) {
      bytes += compare(await readFile(join(path, file)), await collection.read(file));
    }
    return bytes;
  },
};

function compare(expected: Uint8Array, actual: Uint8Array): number {
  assert(Buffer.compare(expected, actual) === 0, 'A read returned other bytes than were stored.');
  return actual.length;
}

const call = calls[name];
assert(call, `There is no call named "${name}".`);
process.stdout.write(String(await call()));
