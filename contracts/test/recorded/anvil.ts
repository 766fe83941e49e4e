import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { type Hex, toHex } from 'viem';
import { BALANCE, type Chain, GAS_LIMIT, SENDER } from './chain.ts';

interface Receipt {
  status: Hex;
  gasUsed: Hex;
  blockNumber: Hex;
  contractAddress: Hex | null;
}

const PROGRAM = `@foundry-rs/anvil-${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}/bin/anvil`;
const OPTIONS = '--host 127.0.0.1 --port 0 --hardfork osaka --enable-tx-gas-limit --auto-impersonate --no-mining --accounts 1'.split(' ');

export async function startAnvil(): Promise<Chain> {
  const anvil = spawn(createRequire(import.meta.url).resolve(PROGRAM), OPTIONS, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exit = once(anvil, 'exit');
  const url = await new Promise<string>((resolve, reject) => {
    createInterface(anvil.stdout).on('line', (line) => line.startsWith('Listening on ') && resolve(`http://${line.split(' ')[2]}`));
    exit.then(([code]) => reject(new Error(`anvil exited with ${code}.`)), reject);
  });

  async function ask<T>(method: string, ...params: unknown[]): Promise<T> {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
    const response = await fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
    const { result, error } = (await response.json()) as { result: T; error?: { message: string } };
    if (error) throw new Error(`${method}: ${error.message}`);
    return result;
  }

  await ask('anvil_setBalance', SENDER, toHex(BALANCE));
  return {
    async send({ to, data, value = 0n }, time) {
      const hash = await ask<Hex>('eth_sendTransaction', { from: SENDER, to, data, value: toHex(value), gas: toHex(GAS_LIMIT) });
      // Only the first of these can turn the clock back, and only the second is exact.
      await ask('evm_setTime', time - 10);
      await ask('evm_mine', time);
      const receipt = await ask<Receipt>('eth_getTransactionReceipt', hash);
      const block = await ask<{ timestamp: Hex }>('eth_getBlockByNumber', receipt.blockNumber, false);
      assert.equal(Number(block.timestamp), time);
      const { output = '0x' } = await ask<{ output?: Hex }>('debug_traceTransaction', hash, { tracer: 'callTracer' });
      return { succeeded: receipt.status === '0x1', output, gas: BigInt(receipt.gasUsed), created: receipt.contractAddress ?? undefined };
    },
    async stop() {
      anvil.kill();
      await exit;
    },
  };
}
