// The previous viewer of this tab may have left an S3 key.
sessionStorage.clear();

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
