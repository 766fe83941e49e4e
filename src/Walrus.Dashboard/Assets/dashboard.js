// Local time on hover.
document.addEventListener('pointerover', event => {
  const time = event.target.closest?.('time[datetime]');
  if (time) time.title = `${new Date(time.dateTime).toLocaleString()} your time`;
});

// Blazor would only scroll there.
document.addEventListener('click', event => {
  if (!event.target.closest?.('.skip')) return;
  event.preventDefault();
  document.getElementById('main').focus();
}, true);

// Copies a button's data-copy, or else the field beside it. Pages without HTTPS have no navigator.clipboard.
document.addEventListener('click', event => {
  const button = event.target.closest?.('[data-copy]');
  if (!button) return;
  const field = button.dataset.copy ? Object.assign(document.createElement('textarea'), { value: button.dataset.copy, className: 'sr' }) : null;
  if (field) button.after(field);
  (field ?? button.parentElement.querySelector('input')).select();
  const copied = document.execCommand('copy');
  field?.remove();
  button.focus();
  if (!copied) return;
  if (!field) return void (button.firstChild.data = 'Copied');
  const label = button.title;
  button.ariaLabel = 'Copied';
  setTimeout(() => { button.ariaLabel = label; }, 1500);
});

// Signing out also ends the S3 session.
document.addEventListener('submit', event => {
  if (event.target.getAttribute('action') !== 'sign-out') return;
  try { event.target.s3.value = localStorage.getItem('walrus-s3-session') ?? ''; } catch { /* The browser has kept no session. */ }
}, true);

// The arrow keys move between the cells of the grid of epochs.
document.addEventListener('keydown', event => {
  const step = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
  const cell = event.target.closest?.('.grid :is(th, td)');
  if (!step || !cell || event.altKey || event.ctrlKey || event.metaKey) return;
  const row = cell.closest('table').rows[cell.parentElement.rowIndex + step[0]];
  let next = row?.cells[cell.cellIndex + step[1]];
  while (next && !next.checkVisibility()) next = row.cells[next.cellIndex + step[1]];
  next?.querySelector('a')?.focus();
  event.preventDefault();
});

// The menu of narrow screens closes when a page is chosen, and on Escape. The key / leads to the search.
const menuButton = () => document.querySelector('.menu-button');
document.addEventListener('click', event => {
  if (event.target.closest?.('.menu-button')) menuButton().ariaExpanded = menuButton().ariaExpanded !== 'true';
  else if (event.target.closest?.('.top a')) menuButton().ariaExpanded = false;
});
document.addEventListener('keydown', event => {
  if (event.key === 'Escape' && menuButton()?.ariaExpanded === 'true') {
    menuButton().ariaExpanded = false;
    menuButton().focus();
  } else if (event.key === '/' && !event.ctrlKey && !event.metaKey && !event.target.closest?.('input, textarea, select, dialog')) {
    event.preventDefault();
    document.querySelector('.lookup input')?.focus();
  }
});

// A server that falls silent is missed after seconds, and tried again until it answers.
Blazor.start({ circuit: {
  configureSignalR: connection => connection.withServerTimeout(10_000).withKeepAliveInterval(5_000),
  reconnectionOptions: { maxRetries: Infinity, retryIntervalMilliseconds: attempt => attempt < 60 ? 1000 : 5000 },
} });

// A server that was started again knows nothing of this page: it is loaded again as soon as the server answers.
const lost = document.getElementById('components-reconnect-modal');
let waiting = false;
lost.addEventListener('components-reconnect-state-changed', async event => {
  if (event.detail.state === 'show') lost.querySelector('time').textContent = `${new Date().toISOString().slice(11, 19)} UTC`;
  if (!['failed', 'rejected', 'resume-failed'].includes(event.detail.state) || waiting) return;
  waiting = true;
  for (;;) {
    try {
      if ((await fetch('alive', { cache: 'no-store' })).ok) break;
    } catch { /* It is still away. */ }
    await new Promise(resolve => setTimeout(resolve, 1000));
  }
  location.reload();
});

// When the session has ended, no connection will succeed. Loading the page again leads to the sign-in page.
lost.addEventListener('components-reconnect-state-changed', async event => {
  if (event.detail.state !== 'retrying' || !document.querySelector('form[action="sign-out"]')) return;
  try {
    if ((await fetch('_blazor/initializers', { cache: 'no-store' })).status === 401) location.reload();
  } catch { /* The server is away. */ }
});
