// Opens a modal dialog. Closing it through the browser gives the focus back to the button that opened it.
export function ask(dialog) {
  if (!dialog?.isConnected) return;
  dialog.addEventListener('click', event => { if (event.target.matches('[data-close]')) dialog.close(); });
  dialog.showModal();
}

// The link that opened a folder or a file is gone, and the focus with it. The keyboard goes on from the end of the path.
export function keepFocus(path) {
  if (document.activeElement === document.body) path?.lastElementChild?.focus();
}

export function download(address) {
  Object.assign(document.createElement('a'), { href: address, download: '' }).click();
}

// Sends the files that are dropped on the zone, or chosen in it, to presigned links, one after another.
export function acceptFiles(zone, page) {
  if (!zone) return;
  const queue = [];
  let running = null;

  // Only a folder that the viewer may write to takes files.
  const takes = event => event.dataTransfer.types.includes('Files') && zone.querySelector('[data-writable]');
  zone.addEventListener('dragover', event => {
    if (!takes(event)) return;
    event.preventDefault();
    zone.classList.add('over');
  });
  zone.addEventListener('dragleave', () => zone.classList.remove('over'));
  zone.addEventListener('drop', event => {
    if (!takes(event)) return;
    event.preventDefault();
    zone.classList.remove('over');
    add([...event.dataTransfer.items].filter(item => item.kind === 'file').map(item => item.webkitGetAsEntry() ?? item.getAsFile()));
  });
  zone.addEventListener('click', event => { if (event.target.matches('[data-stop]')) running?.abort(); });
  zone.addEventListener('change', event => {
    if (event.target.type !== 'file') return;
    add([...event.target.files]);
    event.target.value = '';
  });

  async function add(entries) {
    enqueue(zone.dataset.prefix, entries);
    if (running) return;
    const { signal } = running = new AbortController(), failures = [];
    const warn = event => event.preventDefault();
    let stored = 0;
    addEventListener('beforeunload', warn);
    while (queue.length > 0 && zone.isConnected) {
      const { key, entry } = queue.shift();
      try {
        if (signal.aborted) throw new Error('Stopped.');
        if (entry.isDirectory) await open(key, entry.createReader());
        else {
          await send(key, entry.isFile ? await new Promise((resolve, reject) => entry.file(resolve, reject)) : entry, signal);
          stored++;
        }
      } catch (failure) {
        failures.push(`${key.slice(-200)}: ${failure.message.slice(0, 500)}`);
      }
    }
    removeEventListener('beforeunload', warn);
    running = null;
    // The result must arrive, or the page would show the upload for ever.
    while (zone.isConnected && !await tell('EndAsync', stored, failures.length, failures.slice(0, 5)))
      await new Promise(resolve => setTimeout(resolve, 1000));
  }

  function enqueue(prefix, entries) {
    for (const entry of entries) queue.push({ key: prefix + (entry.webkitRelativePath || entry.name), entry });
  }

  // A folder gives its entries in batches.
  async function open(key, reader) {
    for (let batch; (batch = await new Promise((resolve, reject) => reader.readEntries(resolve, reject))).length > 0;) enqueue(`${key}/`, batch);
  }

  // False while the page has no connection.
  function tell(...call) {
    return page.invokeMethodAsync(...call).then(() => true, () => false);
  }

  async function send(key, file, signal) {
    // S3 would refuse the preflight, whose answer a page cannot read.
    if (new Blob([key]).size > 1024) throw new Error('KeyTooLongError: A name with its folders may have 1024 bytes at most.');
    const request = new XMLHttpRequest();
    let told = 0;
    tell('Progress', key, 0, file.size, queue.length);
    request.open('PUT', await page.invokeMethodAsync('Sign', key));
    request.upload.onprogress = event => {
      if (!zone.isConnected || (event.loaded < event.total && event.timeStamp - told < 200)) return;
      told = event.timeStamp;
      tell('Progress', key, event.loaded, file.size, queue.length);
    };
    signal.onabort = () => request.abort();
    if (!signal.aborted) await new Promise(resolve => { request.onloadend = resolve; request.send(file); });
    if (request.status === 200) return;
    if (signal.aborted) throw new Error('Stopped.');
    if (request.status === 0) {
      throw new Error(
        'The connection from this browser to S3 failed. Behind a proxy, or published on another port, the server needs --s3-url.');
    }
    const field = name => request.responseXML?.querySelector(name)?.textContent;
    throw new Error(field('Code') ? `${field('Code')}: ${field('Message')}` : `HTTP ${request.status}`);
  }
}
