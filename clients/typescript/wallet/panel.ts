import { create, createButton } from './elements.ts';

/** The part of the page that handles key files. Blazor leaves its content alone, and binds none of it. */
export class KeyPanel {
  readonly #controls = create('div', {});
  readonly #notice = create('p', { className: 'wallet-notice', role: 'status', tabIndex: -1 });

  constructor(element: Element) {
    element.replaceChildren(this.#controls, this.#notice);
  }

  showObstacle(reason: string): void {
    this.#controls.replaceChildren(create('p', {}, reason));
  }

  showClosed(onFile: (file: File) => void, onCreate: () => void): void {
    const input = create('input', { type: 'file', className: 'sr' });
    input.onchange = () => {
      const [file] = input.files ?? [];
      input.value = '';
      if (file) onFile(file);
    };
    const open = create('label', { className: 'button filled' }, 'Open a key file', input);
    // A double click would save two keys.
    const generate = createButton('Create a key', ({ detail }) => detail > 1 || onCreate());
    this.#controls.replaceChildren(
      create('p', {}, 'The key stays in this tab until you close or reload it. It is never sent anywhere.'),
      create('div', { className: 'buttons' }, open, generate),
    );
  }

  showOpen(address: string, onClose: () => void): void {
    const copy = create('button', { type: 'button', className: 'link', title: 'Copy the address' }, 'Copy');
    copy.dataset.copy = address;
    this.#controls.replaceChildren(
      create('p', {}, 'Address: ', create('span', { className: 'id' }, address), copy),
      create('div', { className: 'buttons' }, createButton('Close the wallet', onClose)),
    );
  }

  say(text: string): void {
    this.#notice.textContent = text;
  }

  /** Keeps a keyboard's place in the page after the control that had the focus has gone. */
  catchFocus(): void {
    if (document.activeElement === document.body) this.#notice.focus();
  }
}
