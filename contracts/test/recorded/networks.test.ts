import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { keccak256, size, slice, zeroAddress } from 'viem';
import { startAnvil } from './anvil.ts';
import { type Chain, SENDER } from './chain.ts';
import { Contract } from './contract.ts';
import { startEthereumJs } from './ethereumjs.ts';
import { type Network, type Proof, type Read, readNetworks } from './vectors.ts';

const TRUSTING_PERIOD = 30 * 86_400;
const MAX_PROOF_AGE = 3600;
const KEEPER = '0x0000000000000000000000000000000000000b0b';

function assertGas(t: TestContext, what: string, gas: bigint, limit: bigint): void {
  t.diagnostic(`${what}: ${gas} gas`);
  assert.ok(gas <= limit, `${what} takes ${gas} gas, more than ${limit}.`);
}

async function checkProof(t: TestContext, client: Contract, { name, root, blobId, proof, until, absent, now }: Proof): Promise<void> {
  const { result, error, gas } = await (blobId && until !== null
    ? client.call('requireStored', [blobId, until, proof], now)
    : client.call('storedUntil', [blobId ? keccak256(blobId) : root, proof], now));
  if (until === null) return assert.ok(error, `"${name}" is accepted.`);
  assert.equal(error, undefined, `"${name}" is refused with ${error}.`);
  assertGas(t, `${name}, ${absent} absent`, gas, absent === 0 ? 260_000n : 400_000n);
  if (!blobId) return assert.equal(result, BigInt(until), name);
  assert.equal((await client.call('requireStored', [blobId, until + 1, proof], now)).error, 'NotStoredLongEnough', name);
}

async function checkOrder(t: TestContext, chain: Chain, client: Contract, { root, blobId, proof, until, now }: Proof): Promise<void> {
  const escrow = await Contract.deploy(chain, 'compiled/StorageEscrow.json', [client.address], now);
  const covered = blobId ? keccak256(blobId) : root;
  const terms = { payer: SENDER, keeper: KEEPER, token: zeroAddress, amount: 1n, root: covered, size: 1 << 20, until, deadline: now + 60 };
  const order = await escrow.call('order', [terms, `0x01${root.slice(2)}`], now, terms.amount);
  const settlement = await escrow.call('settle', [terms, proof], now);
  assert.deepEqual([order.error, settlement.error], [undefined, undefined]);
  assertGas(t, 'order', order.gas, 100_000n);
  assertGas(t, 'settle', settlement.gas, 320_000n);
}

async function checkRead(t: TestContext, reader: Contract, read: Read, now: number): Promise<void> {
  const { result, error, gas } = await reader.call('read', [read.blobId, read.offset, read.length, read.proof], now);
  assert.equal(error ?? result, read.bytes);
  assert.equal((await reader.call('sizeOf', [read.blobId, slice(read.proof, 0, 41)], now)).result, BigInt(read.size));
  // Few shards make large symbols, and a longer proof costs more than the limit as calldata alone.
  if (read.length <= 32 && size(read.proof) <= 1500) assertGas(t, `${read.length} bytes of ${read.size}`, gas, 90_000n);
}

async function checkNetwork(t: TestContext, chain: Chain, network: Network): Promise<void> {
  const { now, handovers, proofs } = network;
  const args = [network.network, network.epochDurationMs, TRUSTING_PERIOD, MAX_PROOF_AGE, network.checkpoint, network.members];
  const client = await Contract.deploy(chain, 'compiled/WalrusLightClient.json', args, now);
  assert.equal((await client.call('shards', [], now)).result, network.shards);

  const reader = await Contract.deploy(chain, 'obj/out/Blobs.sol/Reader.json', [client.address], now);
  for (const read of network.reads) await checkRead(t, reader, read, now);

  assert.ok(proofs.some((proof) => proof.until !== null) && proofs.every((proof) => proof.afterHandovers <= handovers.length));
  const settling = proofs.find((proof) => proof.until !== null && proof.absent === 0);
  for (let done = 0; done <= handovers.length; done++) {
    for (const proof of proofs.filter((other) => other.afterHandovers === done)) {
      await checkProof(t, client, proof);
      if (proof === settling) await checkOrder(t, chain, client, proof);
    }
    const next = handovers[done];
    if (!next) break;
    const { error, gas } = await client.call('handOver', [next.checkpoint, next.members], next.now);
    assert.equal(error, undefined);
    assertGas(t, 'handOver', gas, network.nodes <= 10 ? 320_000n : 820_000n);
  }
}

const networks = readNetworks();
assert.notEqual(networks.length, 0);

for (const [evm, start] of Object.entries({ anvil: startAnvil, ethereumjs: startEthereumJs })) {
  describe(evm, () => {
    for (const network of networks) {
      test(`${evm} agrees with the C# verifier on ${network.name}`, async (t) => {
        const chain = await start();
        t.after(() => chain.stop());
        await checkNetwork(t, chain, network);
      });
    }
  });
}
