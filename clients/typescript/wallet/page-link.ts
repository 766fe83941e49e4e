/** The Blazor page. It learns the address, and nothing else. */
export interface Page {
  invokeMethodAsync(method: 'ShowAccount', address: string | null): Promise<unknown>;
}

/**
 * Keeps the server's part of the page on the open key. A message to the server can be lost, so every part that names another account in
 * `data-account` is hidden at once, and the address is sent again when the connection returns.
 */
export class PageLink {
  readonly #filter = new CSSStyleSheet();
  #page: Page | undefined;
  #address: string | undefined;
  #isConnected = true;

  constructor() {
    document.adoptedStyleSheets.push(this.#filter);
    document.getElementById('components-reconnect-modal')?.addEventListener('components-reconnect-state-changed', (event) => {
      this.#isConnected = event instanceof CustomEvent && event.detail.state === 'hide';
      this.#send();
    });
  }

  show(page: Page, address: string | undefined): void {
    this.#page = page;
    this.#address = address;
    this.#filter.replaceSync(`[data-account]:not([data-account="${address}"]) { display: none !important; }`);
    this.#send();
  }

  #send(): void {
    // A page that the holder has left takes no more calls, and the next one asks for the address itself.
    if (!this.#isConnected || !document.querySelector('.wallet-notice')) return;
    void this.#page?.invokeMethodAsync('ShowAccount', this.#address ?? null);
  }
}
