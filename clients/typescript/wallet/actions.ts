// The six things that a holder can do. Each builds its transaction and its description from the same values.

import { planStake, planVote } from '../src/account/staking-plans.ts';
import { requireObjectId } from '../src/encoding/ids.ts';
import type { Gateway } from '../src/gateway/gateway.ts';
import { formatWal, parseWal, toWalArgument } from '../src/ledger/amounts.ts';
import { getNodes, getStakes } from '../src/ledger/holders.ts';
import { getBlobObject } from '../src/ledger/queries.ts';
import { Transaction } from '../src/ledger/transaction.ts';
import { type Effects, findField } from './effects.ts';
import { deletePublication, extendPublication, findPublication } from './publications.ts';
import { Refusal, shorten, visible } from './words.ts';

export interface Action {
  readonly title: string;
  readonly transaction: Transaction;
  readonly isVote?: true;
  /** The words of the equivalent command. */
  readonly command: readonly string[];
  /** The sentence for its success. */
  readonly done: string;
  describe(simulated: Effects): string;
}

/** What the page asks for: the fields of a form. */
export interface Request {
  readonly gateway: Gateway;
  readonly owner: string;
  readonly fields: ReadonlyMap<string, string>;
}

const BUILDERS = new Map([
  ['stake', stake],
  ['request', requestWithdrawal],
  ['withdraw', withdraw],
  ['vote', vote],
  ['extend', extend],
  ['delete', deleteFile],
]);

export function buildAction(kind: string, request: Request): Promise<Action> {
  const build = BUILDERS.get(kind);
  if (!build) throw new TypeError(`The wallet has no action ${JSON.stringify(kind)}.`);
  return build(request);
}

async function stake({ gateway, fields }: Request): Promise<Action> {
  const amount = parseWal(fields.get('amount') ?? '');
  if (amount === undefined) throw new Refusal('Enter an amount of WAL, such as 100 or 1.5.');
  const node = (await getNodes(gateway)).find(({ id }) => id === fields.get('node'));
  if (!node) throw new Refusal('Choose a node.');
  const { transaction, warnings } = await planStake(gateway, node.id, amount);
  const caution = warnings.map((warning) => `Warning: ${visible(warning)} `).join('');
  // Any other name can look like that of another node.
  const isPlain = /^[A-Za-z][\w.-]*$/.test(node.name);
  const subject = `${formatWal(amount)} with ${isPlain ? node.name : `“${visible(node.name)}” (${shorten(node.id)})`}`;
  return {
    title: `Stake ${subject}?`,
    transaction,
    command: ['stake', '--node', isPlain ? node.name : node.id, '--amount', toWalArgument(amount)],
    done: `You have staked ${subject}.`,
    describe: (effects) =>
      `${caution}The stake with node ${shorten(node.id)} earns and votes from epoch ${findField(effects, 'activation')}. ` +
      'Once it is active, a withdrawal takes up to two epochs.',
  };
}

async function findStake({ gateway, owner, fields }: Request) {
  const found = (await getStakes(gateway, owner, 0)).find(({ id }) => id === fields.get('stake'));
  if (!found) throw new Refusal('This wallet no longer has this stake.');
  return { ...found, subject: `${formatWal(found.principal)} with ${visible(found.nodeName)}` };
}

async function requestWithdrawal(request: Request): Promise<Action> {
  const { id, node, subject } = await findStake(request);
  const transaction = new Transaction();
  transaction.requestWithdrawal(id);
  return {
    title: `Request the withdrawal of ${subject}?`,
    transaction,
    command: ['request-withdraw-stake', node, id],
    done: `You have requested the withdrawal of ${subject}.`,
    describe: (effects) =>
      `The stake stays with its node until epoch ${findField(effects, 'leaves')} begins. You can then withdraw it with its rewards. ` +
      'A request cannot be taken back.',
  };
}

async function withdraw(request: Request): Promise<Action> {
  const { id, subject } = await findStake(request);
  const transaction = new Transaction();
  transaction.withdrawStake(id);
  return {
    title: `Withdraw the stake of ${subject}?`,
    transaction,
    command: ['withdraw-stake', id],
    done: `You have withdrawn the stake of ${subject}.`,
    describe: (effects) => `The wallet receives ${formatWal(findField(effects, 'payout') ?? 0n)}.`,
  };
}

async function vote({ gateway, owner, fields }: Request): Promise<Action> {
  const side = fields.get('side') === 'for' ? 'for' : 'against';
  const { proposal, ballots } = await planVote(gateway, { address: owner, height: 0 }, fields.get('proposal') ?? '', side === 'for');
  const [{ transaction, principal }] = ballots;
  const weight = formatWal(principal);
  const rest = ballots.length > 1 ? ' Your stakes do not fit into one transaction, so vote again with the others.' : '';
  return {
    title: `Vote ${side} “${visible(proposal.title)}”?`,
    transaction,
    isVote: true,
    command: ['vote', proposal.id, `--${side}`],
    done: `You have voted ${side} with ${weight}.${rest}`,
    describe: () => `${visible(proposal.details)} Your ${weight} count ${side} it, whatever their nodes vote. A vote is final.${rest}`,
  };
}

async function extend(request: Request): Promise<Action> {
  const { gateway, fields } = request;
  const epochs = fields.get('epochs')?.trim() ?? '';
  if (!/^[1-9]\d{0,5}$/.test(epochs)) throw new Refusal('Enter a whole number of epochs.');
  const id = requireObjectId(fields.get('object') ?? '');
  const object = await getBlobObject(gateway, id, undefined);
  const publication = findPublication(object);
  if (publication) return extendPublication(request, publication, Number(epochs));
  const { blobId, storage } = object;
  const transaction = new Transaction();
  transaction.extendBlob(id, Number(epochs));
  const end = storage.endEpoch + Number(epochs);
  return {
    title: `Extend this file by ${epochs} ${epochs === '1' ? 'epoch' : 'epochs'}?`,
    transaction,
    command: ['extend', '--blob-obj-id', id, '--epochs-extended', epochs],
    done: `The file is now stored until epoch ${end} begins.`,
    describe: () => `Blob ${blobId} then expires when epoch ${end} begins, instead of epoch ${storage.endEpoch}.`,
  };
}

async function deleteFile(request: Request): Promise<Action> {
  const id = requireObjectId(request.fields.get('object') ?? '');
  const object = await getBlobObject(request.gateway, id, undefined);
  const publication = findPublication(object);
  if (publication) return deletePublication(request, publication);
  const transaction = new Transaction();
  transaction.deleteBlob(id);
  return {
    title: 'Delete this file?',
    transaction,
    command: ['delete', '--object-ids', id],
    done: 'You have deleted the file.',
    describe: () =>
      `This destroys your copy of blob ${object.blobId}, which cannot be undone. Nothing is refunded. ` +
      'Copies that others have stored stay readable.',
  };
}
