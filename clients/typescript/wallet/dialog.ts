import { create, createButton } from './elements.ts';
import type { Outcome } from './history.ts';
import type { Quote } from './quote.ts';
import { nameOutcome } from './words.ts';

/** Shows one action from its quote to its outcome. It lies outside Blazor's part of the page. */
export class ActionDialog {
  /** Resolves when the holder has closed it. */
  readonly closed: Promise<void>;
  readonly #title = create('h2', { id: 'wallet-question' }, 'One moment');
  readonly #details = create('div', {});
  readonly #status = create('p', { role: 'status' });
  readonly #close = createButton('Cancel', () => this.#dialog.close());
  readonly #buttons = create('div', { className: 'buttons' }, this.#close);
  readonly #dialog = create('dialog', { className: 'wallet' }, this.#title, this.#details, this.#status, this.#buttons);

  constructor() {
    this.#dialog.setAttribute('aria-labelledby', this.#title.id);
    this.closed = new Promise<void>((resolve) => this.#dialog.addEventListener('close', () => resolve())).then(() => this.#dialog.remove());
    document.body.append(this.#dialog);
    this.#dialog.showModal();
    this.#close.focus();
  }

  /** Resolves to whether the holder confirms. */
  ask(title: string, { effect, costs }: Quote, command: string): Promise<boolean> {
    const rows = costs.map(([name, value]) => create('div', {}, create('dt', {}, name), create('dd', {}, value)));
    const copy = create('button', { type: 'button', className: 'link', title: 'Copy the command' }, 'Copy');
    copy.dataset.copy = command;
    this.#title.textContent = title;
    this.#details.replaceChildren(
      create('p', { id: 'wallet-effect' }, effect),
      create('dl', { className: 'facts' }, ...rows),
      create('p', { className: 'quiet' }, 'The same with the command:', copy),
      create('pre', {}, command),
    );
    this.#dialog.setAttribute('aria-describedby', 'wallet-effect');
    const confirmed = new Promise<boolean>((resolve) => {
      const onClick = () => {
        confirm.disabled = true;
        this.#close.textContent = 'Close';
        this.#close.focus();
        resolve(true);
      };
      const confirm = createButton('Confirm', onClick, 'button filled');
      this.#buttons.append(confirm);
    });
    return Promise.race([confirmed, this.closed.then(() => false)]);
  }

  showProgress(text: string): void {
    this.#status.textContent = text;
  }

  showOutcome({ isDone, text }: Outcome): void {
    this.#title.textContent = nameOutcome(isDone);
    this.#details.replaceChildren();
    this.#dialog.removeAttribute('aria-describedby');
    this.#status.textContent = text;
    this.#close.textContent = 'Close';
    this.#buttons.querySelector('.filled')?.remove();
  }
}
