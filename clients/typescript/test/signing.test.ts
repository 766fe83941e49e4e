import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ed25519Keypair } from '@mysten/sui/keypairs/ed25519';
import { Secp256k1Keypair } from '@mysten/sui/keypairs/secp256k1';
import { toBase58 } from '@mysten/sui/utils';
import { fundsFor } from '../src/account/keep.ts';
import { toBlobId } from '../src/encoding/ids.ts';
import { WalrusAccount, WalrusClient } from '../src/index.ts';
import { formatDigest, type LedgerConnection } from '../src/ledger/delivery.ts';
import { addSalt } from '../src/ledger/salt.ts';
import { Sender } from '../src/ledger/sender.ts';
import { Transaction } from '../src/ledger/transaction.ts';
import { Random } from './support/random.ts';
import { readText } from './support/repository.ts';

const seed = new Random('key').bytes(32);
const header = { networkId: `0x${'77'.repeat(32)}`, sender: `0x${'33'.repeat(32)}`, nonce: 4, expiryEpoch: 7 };
const object = `0x${'11'.repeat(32)}`;

/** The bytes, in hex, that a row of the specification's tables ends with. */
function exampleOf(name: string): string {
  const example = new RegExp(`\\| \`${name}\` \\|.*\`([0-9a-f* ]+)\` \\|$`, 'm').exec(readText('docs/spec/ledger-format.md'))?.[1];
  assert.ok(example, name);
  return example.replace(/(\w\w)\*(\d+)/g, (_, byte: string, count: string) => byte.repeat(Number(count))).replaceAll(' ', '');
}

test('transactions have the bytes of the specification', () => {
  const commands: Record<string, (transaction: Transaction) => unknown> = {
    reserve_space: (transaction) => transaction.reserveSpace(1 << 20, 5),
    register_blob: (transaction) =>
      transaction.registerBlob(1, toBlobId(Uint8Array.fromHex('44'.repeat(32))), Uint8Array.fromHex('55'.repeat(32)), 5e6, true),
    extend_blob: (transaction) => transaction.extendBlob(object, 3),
    delete_blob: (transaction) => transaction.deleteBlob(object),
    burn_blob: (transaction) => transaction.burnBlob(object),
    set_attribute: (transaction) => transaction.setAttribute(object, 'key', 'value'),
    share_blob: (transaction) => transaction.shareBlob(object),
    fund_shared_blob: (transaction) => transaction.fundSharedBlob(object, 1_000_000_000n),
  };
  for (const [name, add] of Object.entries(commands)) {
    const transaction = new Transaction();
    add(transaction);
    const withCommand = (type: string) => exampleOf(type).replace(exampleOf('burn_wal'), exampleOf(name));
    assert.equal(transaction.toBytes(header).toHex(), withCommand('Transaction'));
    assert.equal(transaction.toBytes({ ...header, maxFee: 500n }).toHex(), withCommand('TransactionWithMaxFee'));
  }
});

test("a digest has the Sui SDK's text", () => {
  for (const hex of ['ff'.repeat(32), `0000${'5a'.repeat(30)}`, '00'.repeat(32)]) {
    assert.equal(formatDigest(Uint8Array.fromHex(hex)), toBase58(Uint8Array.fromHex(hex)));
  }
});

test('a salt is one more command, or a slightly lower highest fee where that has enough values', () => {
  const bytes = new Transaction().toBytes(addSalt(header, undefined)).toHex();
  assert.match(bytes, /0173[0-9a-f]{32}0{32}$/);
  assert.equal(addSalt({ ...header, maxFee: 500n }, 10n ** 10n).maxFee, 500n);
  const [first, second] = [addSalt(header, 10n ** 18n), addSalt(header, 10n ** 18n)];
  assert.notEqual(first.maxFee, second.maxFee);
  assert.ok(first.salt === undefined && first.maxFee && first.maxFee <= 10n ** 18n && first.maxFee > 99n * 10n ** 16n);
});

test('an extension with a low highest fee gets no command that would take it out of the renewal lane', () => {
  const [transaction, stingy] = [new Transaction(), { ...header, maxFee: 500n }];
  transaction.extendBlob(object, 1);
  assert.deepEqual(transaction.toBytes(addSalt(stingy, 10n ** 10n)), transaction.toBytes(stingy));
  transaction.deleteBlob(object);
  assert.notDeepEqual(transaction.toBytes(addSalt(stingy, 10n ** 10n)), transaction.toBytes(stingy));
});

test('a batch leaves room for its salt', async (t) => {
  const sender = new Sender({} as LedgerConnection, WalrusAccount.generate());
  const submit = t.mock.method(sender, 'submit', async () => new Uint8Array(32));
  await sender.submitEach(Array<string>(64).fill(object), 1, (transaction, blob) => transaction.deleteBlob(blob), undefined);
  const salted = addSalt(header, undefined);
  const gains = submit.mock.calls.map(({ arguments: [sent] }) => sent && sent.toBytes(salted).length - sent.toBytes(header).length);
  assert.deepEqual(gains, [33, 33]);
});

test('a number that does not fit its field is refused', () => {
  assert.throws(() => new Transaction().extendBlob(object, 2 ** 32), RangeError);
  assert.throws(() => new Transaction().fundSharedBlob(object, -1n), RangeError);
});

test("the Sui SDK's key pair has the same address and signature", async () => {
  const [sui, own] = [Ed25519Keypair.fromSecretKey(seed), WalrusAccount.fromSeed(seed)];
  assert.equal(own.address, sui.toSuiAddress());
  assert.equal(new WalrusClient('http://gateway.invalid', { account: sui }).account.address, own.address);
  assert.deepEqual(await new Transaction().sign(header, sui), await new Transaction().sign(header, own));
});

test('a key is read from a key file and from the text that Sui exports', () => {
  const account = WalrusAccount.fromSeed(seed);
  assert.equal(account.export(), Buffer.from([0, ...seed]).toString('base64'));
  assert.equal(WalrusAccount.parse(`${account.export()}\n`).address, account.address);
  assert.equal(WalrusAccount.parse(Ed25519Keypair.fromSecretKey(seed).getSecretKey()).address, account.address);
});

test('a changed, foreign or malformed key is refused', () => {
  const text = Ed25519Keypair.fromSecretKey(seed).getSecretKey();
  const foreign = Secp256k1Keypair.fromSecretKey(seed);
  assert.throws(() => WalrusAccount.parse(text.slice(0, 20) + (text[20] === 'q' ? 'p' : 'q') + text.slice(21)), /checksum/);
  assert.throws(() => WalrusAccount.parse(foreign.getSecretKey()), /only Ed25519/);
  assert.throws(() => WalrusAccount.parse('development.account.key'), /expected suiprivkey1/);
  assert.throws(() => WalrusAccount.fromSeed(seed.subarray(1)), /32 bytes, not 31/);
  assert.throws(() => new WalrusClient('http://gateway.invalid', { account: foreign }), /only Ed25519 keys, not Secp256k1/);
});

test('funds pay for each epoch, and for each renewal', () => {
  // With 53 epochs for sale, a renewal adds at least 39.
  assert.deepEqual(
    [-1, 0, 1, 39, 40].map((epochs) => fundsFor(epochs, 100n, 7n, 53)),
    [0n, 0n, 107n, 3907n, 4014n],
  );
  assert.equal(fundsFor(3, 100n, 7n, 1), 321n);
});
