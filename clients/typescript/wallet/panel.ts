import { create, createButton } from './elements.ts';

/** The part of the page that handles key files. Blazor leaves its content alone, and binds none of it. */
export class KeyPanel {
  readonly #controls = create('div', {});
  readonly #notice = create('p', { className: 'wallet-notice', role: 'status' });
  readonly #element: Element;

  constructor(element: Element) {
    this.#element = element;
    element.replaceChildren(this.#controls, this.#notice);
  }

  get networkId(): string {
    return this.#element.getAttribute('data-network') ?? '';
  }

  /** The accounts from which the network's gateways and S3 pay. */
  get serverAccounts(): string[] {
    return this.#element.getAttribute('data-servers')?.split(' ') ?? [];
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
    const generate = createButton('Create a key', onCreate);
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
}
