import { type Address, createWalletClient, getContractAddress, http, publicActions } from 'viem';
import { foundry } from 'viem/chains';
import { keepsakesAbi, keepsakesCode } from '../web/src/artifacts.ts';
import { Gateway } from '../web/src/gateway.ts';

/** The account of anvil that owns the collection. The page uses the first one. */
const OWNER = 7;

/** Deploys the collection, unless the chain has it from an earlier run, and points it at this run's gateway. */
export async function deploy(chain: string, escrow: Address, gateway: string): Promise<Address> {
  const client = createWalletClient({ chain: foundry, transport: http(chain), pollingInterval: 200 }).extend(publicActions);
  const account = (await client.getAddresses())[OWNER];
  if (!account) throw new Error(`${chain} has no unlocked account ${OWNER}. The sample runs on anvil.`);

  const collection = { address: getContractAddress({ from: account, nonce: 0n }), abi: keepsakesAbi, account };
  if (!(await client.getCode(collection))) {
    const keeper = await new Gateway(gateway).keeper();
    await confirm(client.deployContract({ abi: keepsakesAbi, bytecode: keepsakesCode, account, args: [account, escrow, keeper, gateway] }));
  } else if ((await client.readContract({ ...collection, functionName: 'gateway' })) !== gateway) {
    await confirm(client.writeContract({ ...collection, functionName: 'setGateway', args: [gateway] }));
  }
  return collection.address;

  async function confirm(sending: Promise<`0x${string}`>) {
    const receipt = await client.waitForTransactionReceipt({ hash: await sending });
    if (receipt.status !== 'success') throw new Error(`Transaction ${receipt.transactionHash} has reverted.`);
  }
}
