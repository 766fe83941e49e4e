// Shows the pictures on their way: first with their price, then with the steps of their order.
import type { Hex } from 'viem';
import { type Checkout, endowmentOf, priceOf } from './checkout.ts';
import type { OpenDrop } from './collection.ts';
import { find, list, write } from './dom.ts';
import { bytes, count, day, ether, moment, titleOf } from './words.ts';

export function chosenYears(): bigint {
  return BigInt(find<HTMLInputElement>('[name=years]:checked').value);
}

export function showCheckout(checkout: Checkout): void {
  const open = checkout.chain?.open;
  const pictures = open?.pictures ?? checkout.shelf.pictures.map(({ blobId, name }) => ({ blobId, name: titleOf(name) }));
  find('#checkout').dataset.stage = open ? 'order' : pictures.length > 0 ? 'draft' : 'empty';
  find('#choose').hidden = open !== undefined && checkout.lost.length === 0;
  list(
    find('#pictures'),
    '#picture',
    pictures,
    ({ blobId }) => blobId,
    (element, item) => showPicture(checkout, element, item),
  );
  write('#summary', count(pictures.length, 'picture'));
  if (open) showOrder(checkout, open);
  else showPrice(checkout);
}

function showPicture(checkout: Checkout, element: HTMLElement, { blobId, name }: { blobId: Hex; name: string }): void {
  const [image, remove] = [find<HTMLImageElement>('img', element), find('button', element)];
  const file = checkout.shelf.find(blobId)?.file;
  if (file && !image.src) {
    image.src = URL.createObjectURL(file);
    image.onload = image.onerror = () => URL.revokeObjectURL(image.src);
  }
  image.hidden = !file;
  write('.name', name, element);
  element.classList.toggle('waiting', checkout.chain?.open?.isStored === false && checkout.progress?.missing.includes(blobId) !== false);
  remove.ariaLabel = `Remove ${name}`;
  remove.onclick = () => checkout.remove(blobId);
}

function showPrice({ quote, shelf, activity }: Checkout): void {
  const years = chosenYears();
  write('#size', bytes(shelf.pictures.reduce((sum, picture) => sum + picture.file.size, 0)));
  write('#order-label', quote ? `Storage until ${day(quote.until)}` : 'First storage');
  write('#order-price', quote ? ether(quote.amount) : '…');
  write('#endowment-price', quote ? ether(endowmentOf(quote, years)) : '…');
  write('#pay', quote ? `Pay ${ether(priceOf(quote, years))}` : 'Pay');
  find<HTMLButtonElement>('#pay').disabled = !quote || activity !== '';
}

function showOrder(checkout: Checkout, drop: OpenDrop): void {
  const isLate = (checkout.chain?.now ?? 0n) > drop.deadline;
  const total = drop.pictures.length;
  const uploaded = drop.isStored ? total : total - (checkout.progress?.missing.length ?? total);
  const current = drop.isStored ? 3 : uploaded < total ? 1 : 2;
  for (const [index, step] of [...find('#steps').children].entries()) {
    step.classList.toggle('done', index < current);
    step.ariaCurrent = index === current ? 'step' : null;
  }
  write('#size', '');
  write('#uploaded', `${uploaded} of ${total}`);
  write('#advice', advise(checkout, drop, isLate));

  const [mint, refund] = [find<HTMLButtonElement>('#mint'), find<HTMLButtonElement>('#refund')];
  write('#mint', `Mint ${count(total, 'token')}`);
  write('#refund', `Take back ${ether(drop.refund)}`);
  mint.hidden = isLate && !drop.isStored;
  mint.disabled = !drop.isStored || checkout.activity !== '';
  mint.onclick = () => checkout.mint(drop);
  refund.hidden = !isLate;
  refund.disabled = checkout.activity !== '';
  refund.onclick = () => checkout.refund(drop);
}

function advise({ progress, lost }: Checkout, drop: OpenDrop, isLate: boolean): string {
  const refund = `after ${moment(drop.deadline)}, you can take your money back.`;
  if (drop.isStored) return 'The pictures are stored. Minting costs only gas.';
  if (isLate) return 'The pictures were not stored in time. You can take your money back.';
  if (progress?.state === 'declined') return `The keeper declined the order (${progress.reason}). But ${refund}`;
  if (lost.length > 0) return `This browser lacks ${count(lost.length, 'picture')}. Drop the same files again. Otherwise, ${refund}`;
  return `You can reload this page. If the pictures are not stored ${refund.replace('after', 'by')}`;
}
