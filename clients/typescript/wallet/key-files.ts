import { WalrusAccount } from '../src/account/account.ts';
import type { Gateway } from '../src/gateway/gateway.ts';
import { getNodes } from '../src/ledger/holders.ts';
import { create } from './elements.ts';
import { Refusal, visible } from './words.ts';

const MAX_BYTES = 1024;
const WRONG_FILE = "This is not a wallet's key file. Choose a file that this page or the command walrus generate-wallet has saved.";
const SERVER_KEY = "This is a server's key, with which its S3 or its gateway keeps other people's files. It does not belong in a page.";

/** Hands a new key to the browser as a download, and forgets it. Returns its address, which must not be shown yet. */
export function saveNewKey(): string {
  const account = WalrusAccount.generate();
  const href = URL.createObjectURL(new Blob([`${account.export()}\n`], { type: 'application/octet-stream' }));
  create('a', { href, download: 'wallet.key' }).click();
  URL.revokeObjectURL(href);
  return account.address;
}

export async function openKey(file: File, gateway: Gateway, serverAccounts: readonly string[]): Promise<WalrusAccount> {
  if (/^(buckets|gateway\.account)\.key$/.test(file.name)) throw new Refusal(SERVER_KEY);
  if (/\.(protocol|network)\.key$/.test(file.name)) throw new Refusal("This is a storage node's key, which does not belong in a page.");
  if (file.size > MAX_BYTES) throw new Refusal(WRONG_FILE);
  const account = parse(await file.text());
  // The account of a server or a node has the same kind of file as a wallet, so only its address gives it away.
  if (serverAccounts.includes(account.address)) throw new Refusal(SERVER_KEY);
  const node = (await getNodes(gateway)).find((known) => known.account === account.address);
  if (node) throw new Refusal(`This key controls the storage node ${visible(node.name)}. Use it only with the command, not in a page.`);
  return account;
}

function parse(text: string): WalrusAccount {
  try {
    return WalrusAccount.parse(text);
  } catch (error) {
    throw error instanceof TypeError ? new Refusal(WRONG_FILE, { cause: error }) : error;
  }
}
