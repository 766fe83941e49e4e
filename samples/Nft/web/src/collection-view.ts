// Shows the minted tokens, and how long each endowment lasts.
import { type Checkout, DAYS_PER_YEAR } from './checkout.ts';
import type { MintedDrop } from './collection.ts';
import { find, list, write } from './dom.ts';
import { count, day, ether, span } from './words.ts';

export function showCollection(checkout: Checkout): void {
  const drops = checkout.chain?.minted ?? [];
  list(
    find('#drops'),
    '#drop',
    drops,
    ({ id }) => `${id}`,
    (element, drop) => showDrop(checkout, element, drop),
  );
}

function showDrop(checkout: Checkout, element: HTMLElement, drop: MintedDrop): void {
  write('h2', `Drop ${drop.id}`, element);
  write('.count', count(drop.tokens.length, 'token'), element);
  write('.proven', day(drop.paidUntil), element);
  write('.balance', ether(drop.balance), element);
  write('.lasts', `${span(drop.lastsUntil - (checkout.chain?.now ?? 0n))}, until ${day(drop.lastsUntil)}`, element);
  const fund = find<HTMLButtonElement>('.fund', element);
  write('.fund', `Add a year for ${ether(drop.ratePerDay * DAYS_PER_YEAR)}`, element);
  fund.disabled = checkout.activity !== '';
  fund.onclick = () => checkout.addYear(drop);
  list(find('.tokens', element), '#token', drop.tokens, ({ id, image }) => `${id} ${image}`, showToken);
}

function showToken(element: HTMLElement, token: MintedDrop['tokens'][number]): void {
  const image = find<HTMLImageElement>('img', element);
  if (!image.src) image.src = token.image;
  write('.name', token.name, element);
  write('.number', `#${token.id}`, element);
}
