// The previous viewer may still be signed in to S3.
try { localStorage.removeItem('walrus-s3-session'); } catch { /* A browser that blocks its storage has kept nothing. */ }

// A login link has its token in the fragment, which reaches no proxy and no log.
function useLink() {
  const form = document.querySelector('form'), token = location.hash.slice(1);
  if (!form || !token) return;
  history.replaceState(null, '', location.pathname + location.search);
  form.token.value = decodeURIComponent(token);
  form.submit();
}

addEventListener('hashchange', useLink);
useLink();
