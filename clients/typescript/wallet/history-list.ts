import { create } from './elements.ts';
import type { Sent } from './history.ts';
import { nameOutcome, shorten } from './words.ts';

/** Fills the page's card of recent transactions, or empties it if there is none. */
export function showHistory(transactions: readonly Sent[]): void {
  const heading = create('h2', { id: 'sent' }, 'Your recent transactions');
  const list = create('ul', { className: 'transactions' }, ...transactions.map(toItem));
  const note = create('p', { className: 'quiet' }, 'This list has those that you have sent from this browser.');
  document.querySelector('.wallet-history')?.replaceChildren(...(transactions.length > 0 ? [heading, list, note] : []));
}

function toItem({ digest, time, title, outcome }: Sent): HTMLLIElement {
  const className = outcome?.isDone === false ? 'badge bad' : 'badge';
  const badge = create('span', { className }, outcome ? nameOutcome(outcome.isDone) : 'Not answered yet');
  const dateTime = new Date(time).toISOString();
  const facts = create('p', { className: 'quiet' }, create('time', { dateTime }, dateTime.slice(0, 16).replace('T', ' ')));
  // A transaction that the ledger has refused is in no block, so it has no page.
  if (outcome?.height !== undefined || outcome?.isDone === undefined) {
    const href = `ledger/transactions/${digest}${outcome?.height === undefined ? '' : `?block=${outcome.height}`}`;
    facts.append(' · ', create('a', { className: 'id', href }, shorten(digest)));
  }
  const reason = outcome && !outcome.isDone ? [create('p', {}, outcome.text)] : [];
  return create('li', {}, create('p', {}, title.replace(/\?$/, ''), ' ', badge), ...reason, facts);
}
