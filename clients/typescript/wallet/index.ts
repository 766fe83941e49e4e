// The dashboard's wallet. `node scripts/wallet.js` bundles it into src/Walrus.Dashboard/Assets/wallet.js.

import { Gateway } from '../src/gateway/gateway.ts';
import { keepFocus } from './focus.ts';
import type { Page } from './page-link.ts';
import { KeyPanel } from './panel.ts';
import { Wallet } from './wallet.ts';

const TIMEOUT = 30_000;

let wallet: Wallet | undefined;

/**
 * Fills the page's key panel. From then on, a form with `data-wallet` asks for the action of that name.
 *
 * @param contentUrls The servers that serve what users have stored.
 */
export function attach(element: Element, page: Page, gatewayUrl: string, contentUrls: readonly string[]): void {
  const panel = new KeyPanel(element);
  const obstacle = findObstacle(contentUrls);
  if (obstacle !== undefined) {
    panel.showObstacle(obstacle);
    return;
  }
  wallet ??= createWallet(gatewayUrl);
  void wallet.attach(panel, page);
}

function findObstacle(contentUrls: readonly string[]): string | undefined {
  if (!isSecureContext) {
    return (
      'This page has no wallet, because it was not loaded over HTTPS or from this computer. ' +
      'Anybody on the way could change it and take your key. Use HTTPS, or the walrus command.'
    );
  }
  if (!('fromHex' in Uint8Array)) {
    return 'This page has no wallet, because this browser is too old. Use Chrome 140, Firefox 133, Safari 18.2 or a later one.';
  }
  if (contentUrls.some((url) => URL.canParse(url) && new URL(url).origin === location.origin)) {
    return (
      'This page has no wallet, because stored web pages are served from the same host and port, and could take your key. ' +
      'Use the walrus command, or ask the operator to give the dashboard an address of its own.'
    );
  }
  return undefined;
}

function createWallet(gatewayUrl: string): Wallet {
  const created = new Wallet(new Gateway(gatewayUrl, { maxAttempts: 2, timeout: TIMEOUT }));
  keepFocus();
  document.addEventListener('submit', (event) => {
    const form = event.target;
    if (!(form instanceof HTMLFormElement) || form.dataset.wallet === undefined) return;
    event.preventDefault();
    const fields = new Map([...new FormData(form, event.submitter)].map(([name, value]) => [name, String(value)]));
    void created.act(form.dataset.wallet, form, fields);
  });
  return created;
}
