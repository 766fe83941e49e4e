import { Checkout } from './checkout.ts';
import { chosenYears, showCheckout } from './checkout-view.ts';
import { Collection } from './collection.ts';
import { showCollection } from './collection-view.ts';
import { find, write } from './dom.ts';
import { Gateway } from './gateway.ts';
import type { Settings } from './settings.ts';
import { Shelf } from './shelf.ts';
import { ether, explain } from './words.ts';

const POLL_MS = 1000;

async function start(): Promise<void> {
  const settings = (await (await fetch('settings.json')).json()) as Settings;
  const gateway = new Gateway(settings.gateway);
  const [collection, shards] = await Promise.all([Collection.open(settings), gateway.shards()]);
  const checkout = new Checkout(collection, gateway, await Shelf.open(shards), shards);
  write('#address', `${collection.account.slice(0, 6)}…${collection.account.slice(-4)}`);
  checkout.addEventListener('change', () => show(checkout));
  listen(checkout);
  for (;;) {
    await checkout.follow();
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

function show(checkout: Checkout): void {
  write('#balance', checkout.chain ? ether(checkout.chain.balance) : '');
  write('#status', checkout.activity || checkout.success);
  write('#problem', checkout.failure || checkout.outage);
  showCheckout(checkout);
  showCollection(checkout);
}

function listen(checkout: Checkout): void {
  const input = find<HTMLInputElement>('#files');
  find('#choose button').onclick = () => input.click();
  input.onchange = () => {
    const files = [...(input.files ?? [])];
    input.value = '';
    return checkout.add(files);
  };
  document.ondragover = (event) => {
    event.preventDefault();
    document.body.classList.add('dropping');
  };
  document.ondragleave = () => document.body.classList.remove('dropping');
  document.ondrop = (event) => {
    event.preventDefault();
    document.body.classList.remove('dropping');
    return checkout.add([...(event.dataTransfer?.files ?? [])]);
  };
  find('#years').onchange = () => show(checkout);
  find('#pay').onclick = () => checkout.pay(chosenYears());
}

start().catch((error) => write('#problem', `${explain(error)} Check that the sample is running, and reload the page.`));
