import type { WalrusAccount } from '../src/account/account.ts';
import type { Gateway } from '../src/gateway/gateway.ts';
import { buildAction } from './actions.ts';
import { ActionDialog } from './dialog.ts';
import { listSent, type Outcome, watchForTwin, watchHistory } from './history.ts';
import { showHistory } from './history-list.ts';
import { openKey, saveNewKey } from './key-files.ts';
import { flush, send } from './outbox.ts';
import { type Page, PageLink } from './page-link.ts';
import type { KeyPanel } from './panel.ts';
import { getQuote } from './quote.ts';
import { explain, quoteForShell } from './words.ts';

const UNANSWERED = 'The gateway has not answered yet. This page keeps sending the same transaction, which cannot be applied twice.';
const WAITING = 'An earlier transaction has not been answered yet. Wait for its outcome at the top of the page.';

/** Holds the key for as long as the tab lives, and sends one transaction at a time. */
export class Wallet {
  readonly #gateway: Gateway;
  readonly #link = new PageLink();
  #view: { readonly panel: KeyPanel; readonly page: Page } | undefined;
  #key: { readonly account: WalrusAccount; readonly fileName: string } | undefined;
  #createdAddress: string | undefined;
  #isSending = false;

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
    watchHistory(() => this.#showHistory());
  }

  /** Takes over a newly shown page, and finishes any transaction that an earlier one has left unanswered. */
  async attach(panel: KeyPanel, page: Page): Promise<void> {
    this.#view = { panel, page };
    this.#show();
    if (this.#isSending) return;
    const text = await this.#whileSending(() => flush(this.#gateway, () => this.#say(UNANSWERED))).catch(explain);
    if (text !== undefined) this.#say(text);
  }

  /** Quotes what a form asks for, and signs it once the holder confirms. */
  async act(kind: string, form: HTMLFormElement, fields: ReadonlyMap<string, string>): Promise<void> {
    const key = this.#key;
    if (!key || document.querySelector('dialog.wallet')) return;
    const dialog = new ActionDialog();
    const outcome = this.#isSending
      ? notDone(WAITING)
      : await this.#run(kind, fields, key.account, key.fileName, dialog).catch((error) => notDone(explain(error)));
    if (!outcome) return;
    dialog.showOutcome(outcome);
    if (outcome.isDone) form.reset();
  }

  async #run(kind: string, fields: ReadonlyMap<string, string>, account: WalrusAccount, fileName: string, dialog: ActionDialog) {
    const gateway = this.#gateway;
    const onSilence = () => {
      dialog.showProgress(UNANSWERED);
      this.#say(UNANSWERED);
    };
    const earlier = await this.#whileSending(() => this.#finishEarlier(onSilence));
    if (earlier) return earlier;

    const action = await buildAction(kind, { gateway, owner: account.address, fields });
    const quote = await getQuote(gateway, account.address, action);
    const hasTwin = watchForTwin(quote.header, action);
    const words = ['walrus', ...action.command, '--wallet', fileName, '--url', gateway.url.href.replace(/\/$/, '')];
    if (!(await dialog.ask(action.title, quote, words.map(quoteForShell).join(' ')))) return undefined;
    return this.#whileSending(async () => {
      const meanwhile = await this.#finishEarlier(onSilence);
      if (meanwhile) return meanwhile;
      if (hasTwin()) return notDone('This was sent already, from another tab. It was not sent again.');
      dialog.showProgress('Sending the transaction.');
      const outcome = await send(gateway, await action.transaction.sign(quote.header, account), action, quote, onSilence);
      this.#say(outcome.text);
      return outcome;
    });
  }

  /** Another tab may have left a transaction, also while a dialog was open. It comes first, because the holder may be repeating it. */
  async #finishEarlier(onSilence: () => void): Promise<Outcome | undefined> {
    const text = await flush(this.#gateway, onSilence);
    if (text === undefined) return undefined;
    this.#say(text);
    return notDone(`Nothing new was sent, because an earlier transaction has been answered only now. ${text}`);
  }

  async #whileSending<T>(work: () => Promise<T>): Promise<T> {
    this.#isSending = true;
    try {
      return await work();
    } finally {
      this.#isSending = false;
    }
  }

  #create(): void {
    this.#createdAddress = saveNewKey();
    this.#say(
      'Your browser downloads the new key as wallet.key. Open that file to see its address. ' +
        'Keep a copy: whoever has the file has the WAL, and nobody can replace it.',
    );
  }

  async #open(file: File): Promise<void> {
    try {
      this.#key = { account: await openKey(file, this.#gateway, this.#view?.panel.serverAccounts ?? []), fileName: file.name };
    } catch (error) {
      this.#say(explain(error));
      return;
    }
    const isOther = this.#createdAddress !== undefined && this.#createdAddress !== this.#key.account.address;
    this.#createdAddress = undefined;
    this.#say(isOther ? 'The wallet is open. This is another key than the one that you have just created.' : 'The wallet is open.');
    this.#show();
  }

  #close(): void {
    this.#key = undefined;
    this.#say('The wallet is closed.');
    this.#show();
  }

  #show(): void {
    if (!this.#view) return;
    const { panel, page } = this.#view;
    const address = this.#key?.account.address;
    if (address === undefined) {
      panel.showClosed(
        (file) => void this.#open(file),
        () => this.#create(),
      );
    } else {
      panel.showOpen(address, () => this.#close());
    }
    this.#link.show(page, address);
    this.#showHistory();
  }

  #showHistory(): void {
    showHistory(this.#key && this.#view ? listSent(this.#view.panel.networkId, this.#key.account.address) : []);
  }

  #say(text: string): void {
    this.#view?.panel.say(text);
  }
}

function notDone(text: string): Outcome {
  return { isDone: false, text };
}
