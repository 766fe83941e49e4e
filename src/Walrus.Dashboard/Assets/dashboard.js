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

// Copies the field beside the button. Pages without HTTPS have no navigator.clipboard.
document.addEventListener('click', event => {
  if (!event.target.matches?.('[data-copy]')) return;
  event.target.parentElement.querySelector('input').select();
  if (document.execCommand('copy')) event.target.firstChild.data = 'Copied';
});

// Style sheets that the first paint does not wait for.
for (const late of document.querySelectorAll('link[data-late]')) {
  const use = () => { late.media = 'all'; };
  if (late.sheet) use();
  else late.addEventListener('load', use);
}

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
