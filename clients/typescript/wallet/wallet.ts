import type { WalrusAccount } from '../src/account/account.ts';
import type { Gateway } from '../src/gateway/gateway.ts';
import { buildAction } from './actions.ts';
import { ActionDialog } from './dialog.ts';
import { openKey, saveNewKey } from './key-files.ts';
import { flush, type Outcome, send } from './outbox.ts';
import type { KeyPanel } from './panel.ts';
import { getQuote } from './quote.ts';
import { explain, quoteForShell } from './words.ts';

const UNANSWERED = 'The gateway has not answered yet. This page keeps sending the same transaction, which cannot be applied twice.';

/** The Blazor page. It learns the address, and nothing else. */
export interface Page {
  invokeMethodAsync(method: 'ShowAccount', address: string | null): Promise<unknown>;
}

/** Holds the key for as long as the tab lives, and takes one action at a time. */
export class Wallet {
  readonly #gateway: Gateway;
  #view: { readonly panel: KeyPanel; readonly page: Page } | undefined;
  #key: { readonly account: WalrusAccount; readonly fileName: string } | undefined;
  #createdAddress: string | undefined;
  #isBusy = false;

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
  }

  /** Takes over a newly shown page, and finishes any transaction that an earlier one has left unanswered. */
  async attach(panel: KeyPanel, page: Page): Promise<void> {
    this.#view = { panel, page };
    await this.#show();
    if (this.#isBusy) return;
    const outcome = await this.#exclusively(async () => {
      const text = await flush(this.#gateway, () => this.#say(UNANSWERED));
      return text === undefined ? undefined : { isDone: undefined, text };
    });
    if (outcome) this.#say(outcome.text);
  }

  /** Quotes what a form asks for, and signs it once the holder confirms. */
  async act(kind: string, form: HTMLFormElement, fields: ReadonlyMap<string, string>): Promise<void> {
    const key = this.#key;
    if (!key || document.querySelector('dialog.wallet')) return;
    const dialog = new ActionDialog();
    const outcome = this.#isBusy
      ? { isDone: false, text: 'An earlier transaction has not been answered yet. Wait for its outcome at the top of the page.' }
      : await this.#exclusively(() => this.#run(kind, fields, key.account, key.fileName, dialog));
    if (!outcome) return;
    dialog.showOutcome(outcome);
    if (outcome.isDone) form.reset();
    await dialog.closed;
    this.#view?.panel.catchFocus();
  }

  async #run(kind: string, fields: ReadonlyMap<string, string>, account: WalrusAccount, fileName: string, dialog: ActionDialog) {
    const gateway = this.#gateway;
    const onSilence = () => {
      dialog.showProgress(UNANSWERED);
      this.#say(UNANSWERED);
    };
    // Another tab may have left one, also while this dialog was open. Its outcome comes first, because the holder may be repeating it.
    const findEarlier = async () => {
      const text = await flush(gateway, onSilence);
      if (text === undefined) return undefined;
      this.#say(text);
      return { isDone: false, text: `Nothing new was sent, because an earlier transaction has been answered only now. ${text}` };
    };
    const earlier = await findEarlier();
    if (earlier) return earlier;

    const action = await buildAction(kind, { gateway, owner: account.address, fields });
    const quote = await getQuote(gateway, account.address, action);
    const words = ['walrus', ...action.command, '--wallet', fileName, '--url', gateway.url.href.replace(/\/$/, '')];
    if (!(await dialog.ask(action.title, quote, words.map(quoteForShell).join(' ')))) return undefined;
    const meanwhile = await findEarlier();
    if (meanwhile) return meanwhile;
    dialog.showProgress('Sending the transaction.');
    const outcome = await send(gateway, await action.transaction.sign(quote.header, account), action, onSilence);
    this.#say(outcome.text);
    return outcome;
  }

  async #exclusively(work: () => Promise<Outcome | undefined>): Promise<Outcome | undefined> {
    this.#isBusy = true;
    try {
      return await work();
    } catch (error) {
      return { isDone: false, text: explain(error) };
    } finally {
      this.#isBusy = false;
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
      this.#key = { account: await openKey(file, this.#gateway), fileName: file.name };
    } catch (error) {
      this.#say(explain(error));
      return;
    }
    const isOther = this.#createdAddress !== undefined && this.#createdAddress !== this.#key.account.address;
    this.#createdAddress = undefined;
    this.#say(isOther ? 'The wallet is open. This is another key than the one that you have just created.' : 'The wallet is open.');
    await this.#show();
    this.#view?.panel.catchFocus();
  }

  async #close(): Promise<void> {
    this.#key = undefined;
    this.#say('The wallet is closed.');
    await this.#show();
    this.#view?.panel.catchFocus();
  }

  async #show(): Promise<void> {
    const address = this.#key?.account.address;
    if (address === undefined) {
      this.#view?.panel.showClosed(
        (file) => void this.#open(file),
        () => this.#create(),
      );
    } else {
      this.#view?.panel.showOpen(address, () => void this.#close());
    }
    await this.#view?.page.invokeMethodAsync('ShowAccount', address ?? null);
  }

  #say(text: string): void {
    this.#view?.panel.say(text);
  }
}
