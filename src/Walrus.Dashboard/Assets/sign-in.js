// The previous viewer may still be signed in to S3. A viewer who has given the root key gets a new session, and goes on.
const { s3Session, target } = document.querySelector('main').dataset;
try {
  if (s3Session) localStorage.setItem('walrus-s3-session', s3Session);
  else localStorage.removeItem('walrus-s3-session');
} catch { /* A browser that blocks its storage keeps nothing, so the buckets ask for the key again. */ }
if (target) location.replace(target);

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
