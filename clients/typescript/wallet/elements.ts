/** Creates an element. A string among the children stays text. */
export function create<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  properties: Partial<HTMLElementTagNameMap[K]>,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[K] {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** The button ignores the second half of a double click, which would repeat the first, or land on what the first has put in its place. */
export function createButton(label: string, onClick: () => void, className = 'button'): HTMLButtonElement {
  return create('button', { type: 'button', className, onclick: ({ detail }) => detail > 1 || onClick() }, label);
}
