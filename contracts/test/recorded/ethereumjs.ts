import { Common, Hardfork, Mainnet } from '@ethereumjs/common';
import { createEVM, getActivePrecompiles } from '@ethereumjs/evm';
import { Account, createAddressFromString, createZeroAddress } from '@ethereumjs/util';
import { bytesToHex, hexToBytes } from 'viem';
import { BALANCE, type Chain, GAS_LIMIT, SENDER } from './chain.ts';

const BASE_GAS = 21_000n;

/** This EVM shares no code with anvil's. It runs only calls, so the rules of a transaction are applied here. */
export async function startEthereumJs(): Promise<Chain> {
  const common = new Common({ chain: Mainnet, hardfork: Hardfork.Osaka });
  const evm = await createEVM({ common });
  const caller = createAddressFromString(SENDER);
  await evm.stateManager.putAccount(caller, new Account(0n, BALANCE));

  return {
    async send({ to, data, value = 0n }, time) {
      await evm.journal.cleanup();
      evm.stateManager.originalStorageCache.clear();
      for (const address of [...getActivePrecompiles(common).keys(), SENDER, to ?? SENDER]) evm.journal.addAlwaysWarmAddress(address);

      const input = hexToBytes(data);
      const { execResult, createdAddress } = await evm.runCall({
        caller,
        ...(to && { to: createAddressFromString(to) }),
        data: input,
        value,
        gasLimit: GAS_LIMIT,
        block: blockAt(time),
      });
      // Calldata has a price, and sets a least price for the whole transaction (EIP-7623).
      const tokens = BigInt(input.reduce((sum, byte) => sum + (byte === 0 ? 1 : 4), 0));
      const used = 4n * tokens + execResult.executionGasUsed;
      const gas = BASE_GAS + (used > 10n * tokens ? used : 10n * tokens);
      return {
        succeeded: !execResult.exceptionError,
        output: bytesToHex(execResult.returnValue),
        gas,
        created: createdAddress?.toString(),
      };
    },
    stop: () => Promise.resolve(),
  };
}

function blockAt(time: number) {
  const constants = { number: 1n, coinbase: createZeroAddress(), difficulty: 0n, prevRandao: new Uint8Array(32), gasLimit: GAS_LIMIT };
  return { header: { ...constants, timestamp: BigInt(time), getBlobGasPrice: () => undefined } };
}
