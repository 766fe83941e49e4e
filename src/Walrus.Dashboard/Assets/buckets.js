// Opens a modal dialog. Closing it through the browser gives the focus back to the button that opened it.
export function ask(dialog) {
  if (!dialog?.isConnected) return;
  dialog.addEventListener('click', event => { if (event.target.matches('[data-close]')) dialog.close(); });
  // Only its own button confirms what cannot be undone.
  dialog.addEventListener('keydown', event => {
    if (event.key === 'Enter' && event.target.matches('input') && dialog.querySelector('.danger[type=submit]')) event.preventDefault();
  });
  dialog.showModal();
}

// The link that opened a folder or a file is gone, and the focus with it. The keyboard goes on from the end of the path.
export function keepFocus(path) {
  if (document.activeElement.matches('body, main')) path?.lastElementChild?.focus();
}

// Puts a folder's filter, order and page into the browser's history, unless the viewer has left that folder meanwhile.
export function rememberView(link) {
  const shown = new URL(location.href), wanted = new URL(link, document.baseURI);
  const isSame = name => (shown.searchParams.get(name) ?? '') === (wanted.searchParams.get(name) ?? '');
  if (shown.pathname !== wanted.pathname || !['prefix', 'after', 'file', 'view'].every(isSame)) return;
  history.replaceState(history.state, '', wanted);
}

export function download(address) {
  Object.assign(document.createElement('a'), { href: address, download: '' }).click();
}
