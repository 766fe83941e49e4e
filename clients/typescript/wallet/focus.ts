/**
 * Keeps a keyboard's place in the wallet. A button often goes away because it has worked, at once or when the next block arrives. The
 * focus then moves to the part of the page that held it.
 */
export function keepFocus(): void {
  let trail: HTMLElement[] = [];
  document.addEventListener('focusin', (event) => {
    if (!(event.target instanceof Element) || event.target.closest('dialog')) return;
    trail = event.target.closest('.wallet') ? event.composedPath().filter((part) => part instanceof HTMLElement) : [];
  });
  new MutationObserver(() => {
    if (trail[0]?.isConnected !== false || document.activeElement !== document.body) return;
    const part = trail.find((element) => element.isConnected && element.matches('article, section'));
    trail = [];
    part?.setAttribute('tabindex', '-1');
    part?.focus({ preventScroll: true });
  }).observe(document.body, { childList: true, subtree: true });
}
