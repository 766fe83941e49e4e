// The first half of a double click may move another button under the pointer, so the second half changes no bucket.
addEventListener('click', event => {
  if (event.detail < 2 || !event.target.closest?.(':is(.zone, .uploads, .adding) button:not([data-repeats])')) return;
  event.preventDefault();
  event.stopPropagation();
}, true);

// A button that is disabled or removed after it was pressed loses the focus. It gets it back, or else its surroundings get it.
{
  let places = [], wasDisabled = false;

  document.addEventListener('pointerdown', () => { places = []; });
  document.addEventListener('focusin', ({ target }) => {
    // A dialog falls back on the button that opened it. The wallet moves the focus by itself.
    const outside = target.closest('dialog') ? places.filter(place => !place.closest('dialog')) : [];
    const around = target.closest('.wallet') ? [] : [target.closest('dialog, section'), ...outside, target.closest('main')];
    places = target.matches('button') ? [target, ...around.filter(Boolean)] : outside;
    wasDisabled = false;
  });

  new MutationObserver(() => {
    const [first] = places;
    if (first?.isConnected && first.disabled) wasDisabled = true;
    else if (first && (wasDisabled || !first.isConnected) && document.activeElement === document.body) {
      const place = places.find(candidate => candidate.isConnected && !candidate.disabled);
      if (place && !place.matches('button')) place.tabIndex = -1;
      place?.focus({ preventScroll: true });
    }
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ['disabled'] });
}
