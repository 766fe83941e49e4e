import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type Abi, decodeErrorResult, decodeFunctionResult, encodeDeployData, encodeFunctionData, type Hex } from 'viem';
import type { Chain } from './chain.ts';

/** A contract on a chain. A call answers with its result, or with the name of its error. */
export class Contract {
  readonly address: Hex;
  readonly #chain: Chain;
  readonly #abi: Abi;

  private constructor(chain: Chain, abi: Abi, address: Hex) {
    this.address = address;
    this.#chain = chain;
    this.#abi = abi;
  }

  /** The file is one of `compiled`, or one that forge has written. */
  static async deploy(chain: Chain, file: string, args: unknown[], time: number): Promise<Contract> {
    const text = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
    const { abi, bytecode } = JSON.parse(text) as { abi: Abi; bytecode: Hex | { object: Hex } };
    const data = encodeDeployData({ abi, bytecode: typeof bytecode === 'string' ? bytecode : bytecode.object, args });
    const { succeeded, created, output } = await chain.send({ data }, time);
    assert.ok(succeeded && created, `Deploying ${file} failed with ${output}.`);
    return new Contract(chain, abi, created);
  }

  async call(functionName: string, args: unknown[], time: number, value = 0n): Promise<{ result?: unknown; error?: string; gas: bigint }> {
    const abi = this.#abi;
    const data = encodeFunctionData({ abi, functionName, args });
    const { succeeded, output, gas } = await this.#chain.send({ to: this.address, data, value }, time);
    if (succeeded) return { result: decodeFunctionResult({ abi, functionName, data: output }), gas };
    return { error: decodeErrorResult({ abi, data: output }).errorName, gas };
  }
}
