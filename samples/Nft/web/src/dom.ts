export function find<T extends HTMLElement = HTMLElement>(selector: string, within: ParentNode = document): T {
  const element = within.querySelector<T>(selector);
  if (!element) throw new Error(`The page has no ${selector}.`);
  return element;
}

/** Leaves the same text alone, so that a screen reader does not repeat it. */
export function write(selector: string, text: string, within: ParentNode = document): void {
  const element = find(selector, within);
  if (element.textContent !== text) element.textContent = text;
}

/** Fills a list with copies of a template. An item keeps its element, and with it the focus and its loaded picture. */
export function list<T>(
  parent: HTMLElement,
  template: string,
  items: readonly T[],
  keyOf: (item: T) => string,
  fill: (element: HTMLElement, item: T) => void,
): void {
  const keys = items.map(keyOf);
  const old = new Map([...parent.querySelectorAll<HTMLElement>(':scope > *')].map((element) => [element.dataset.key ?? '', element]));
  for (const [key, element] of old) if (!keys.includes(key)) element.remove();
  for (const [index, item] of items.entries()) {
    const element = old.get(keyOf(item)) ?? find('*', document.importNode(find<HTMLTemplateElement>(template).content, true));
    element.dataset.key = keyOf(item);
    fill(element, item);
    if (parent.children[index] !== element) parent.insertBefore(element, parent.children[index] ?? null);
  }
}
