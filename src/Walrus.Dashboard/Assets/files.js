// Sends the chosen file to the gateway, and tells the page how far it is. The token goes nowhere else.
export async function send(input, address, page, token) {
  const request = new XMLHttpRequest();
  let told = 0;
  request.upload.onprogress = event => {
    if (event.loaded < event.total && event.timeStamp - told < 200) return;
    told = event.timeStamp;
    page.invokeMethodAsync('Progress', event.loaded, event.total);
  };
  request.onload = () => page.invokeMethodAsync('Answered', request.status, request.responseText);
  request.onerror = () => page.invokeMethodAsync('Answered', 0, '');
  request.open('PUT', address);
  if (token?.value) request.setRequestHeader('Authorization', `Bearer ${token.value.trim()}`);
  // The gateway keeps name and type with the blob.
  const name = encodeURIComponent(input.files[0].name).replace(/['()*]/g, letter => `%${letter.charCodeAt(0).toString(16)}`);
  request.setRequestHeader('Content-Disposition', `inline; filename*=UTF-8''${name}`);
  const [file] = input.files, type = await typeOf(file);
  if (type) request.setRequestHeader('Content-Type', type);
  request.send(file);
}

// Hands bytes from the page's server to the person as a file.
export async function save(name, stream) {
  const address = URL.createObjectURL(new Blob([await stream.arrayBuffer()]));
  const link = document.createElement('a');
  link.href = address;
  link.download = name;
  link.click();
  URL.revokeObjectURL(address);
}

// The type to store. Without a character set, a browser would show UTF-8 as a legacy encoding.
async function typeOf(file) {
  const sample = file.slice(0, 1 << 20), isCut = sample.size < file.size;
  if (!file.type.startsWith('text/') || file.type.includes(';')) return file.type;
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(await sample.arrayBuffer(), { stream: isCut });
  return !text.includes('\ufffd') && (isCut || text.length < sample.size) ? `${file.type}; charset=utf-8` : file.type;
}

// The tab's uploads to S3. They go on when the viewer opens another page. A file waits in one of these lists until it is stored.
const queue = [], failed = [], existing = [];
const NAMED = 5;
let uploads = null, running = null, stored = 0;

addEventListener('beforeunload', event => { if (running) event.preventDefault(); });

document.addEventListener('click', event => {
  const choice = event.target.dataset?.uploads;
  if (choice === 'stop') running?.abort();
  if (!choice || running) return;
  if (choice === 'retry') queue.push(...failed.splice(0));
  if (choice === 'replace') queue.push(...existing.splice(0).map(job => ({ ...job, replaces: true })));
  if (choice === 'keep' || choice === 'dismiss') existing.length = 0;
  if (choice === 'dismiss') failed.length = stored = 0;
  run();
});

// Uploads the files that are dropped on the zone, or chosen in it.
export function acceptFiles(zone, server) {
  if (!zone) return;
  uploads = server;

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
  zone.addEventListener('change', event => {
    if (event.target.type !== 'file') return;
    add([...event.target.files]);
    event.target.value = '';
  });

  function add(entries) {
    if (!running) stored = 0;
    enqueue({ bucket: zone.dataset.bucket, keepsVersions: 'versioned' in zone.dataset, replaces: false }, zone.dataset.prefix, entries);
    run();
  }
}

function enqueue(target, prefix, entries) {
  for (const entry of entries) queue.push({ ...target, key: prefix + (entry.webkitRelativePath || entry.name), entry });
}

async function run() {
  if (running) return;
  const { signal } = running = new AbortController();
  while (queue.length > 0) {
    const job = queue.shift();
    try {
      signal.throwIfAborted();
      if (job.entry.isDirectory) await openFolder(job);
      else if (await upload(job, signal)) stored++;
      else existing.push(job);
    } catch (failure) {
      failed.push({ ...job, reason: signal.aborted ? 'Stopped.' : failure.message.slice(0, 500) });
    }
  }
  running = null;
  // The result must arrive, or the page would show the upload for ever.
  while (!running && !await call('End', summarize())) await pause(1000);
}

function summarize() {
  return {
    stored,
    failed: failed.length,
    failures: failed.slice(-NAMED).map(job => `${job.key.slice(-200)}: ${job.reason}`),
    existing: existing.length,
    existingKeys: existing.slice(0, NAMED).map(job => job.key.slice(-200)),
    keepsVersions: existing.every(job => job.keepsVersions),
  };
}

// A folder gives its entries in batches.
async function openFolder(job) {
  const reader = job.entry.createReader(), read = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
  for (let batch; (batch = await read()).length > 0;) enqueue(job, `${job.key}/`, batch);
}

// Resolves to null while the page has no connection. The answer to a call that was under way then never comes.
function call(...method) {
  return Promise.race([uploads.invokeMethodAsync(...method).then(value => ({ value }), () => null), pause(15_000)]);
}

function pause(milliseconds) {
  return new Promise(resolve => setTimeout(resolve, milliseconds, null));
}

// Resolves to false if the name exists, and the viewer has not chosen to replace it.
async function upload({ bucket, key, entry, replaces }, signal) {
  // S3 would refuse the preflight, whose answer a page cannot read.
  if (new Blob([key]).size > 1024) throw new Error('KeyTooLongError: A name with its folders may have 1024 bytes at most.');
  const file = entry.isFile ? await new Promise((resolve, reject) => entry.file(resolve, reject)) : entry;
  const report = sent => call('Progress', { key, sent, size: file.size, queued: queue.length });
  report(0);
  let link;
  while (!(link = await call('SignAsync', bucket, key, replaces))) await pause(1000).then(() => signal.throwIfAborted());
  if (link.value === null) return false;
  if (link.value === '') throw new Error('You have signed out.');

  const request = new XMLHttpRequest(), type = await typeOf(file);
  let told = 0;
  request.open('PUT', link.value);
  if (type) request.setRequestHeader('Content-Type', type);
  if (!replaces) request.setRequestHeader('If-None-Match', '*');
  request.upload.onprogress = event => {
    if (event.loaded < event.total && event.timeStamp - told < 200) return;
    told = event.timeStamp;
    report(event.loaded);
  };
  signal.throwIfAborted();
  signal.onabort = () => request.abort();
  await new Promise(resolve => { request.onloadend = resolve; request.send(file); });
  if (request.status === 200 || request.status === 412) return request.status === 200;
  throw new Error(explain(request));
}

function explain(request) {
  if (request.status === 0) {
    return 'The connection from this browser to S3 failed. Behind a proxy, or published on another port, the server needs --s3-url.';
  }
  const field = name => request.responseXML?.querySelector(name)?.textContent;
  return field('Code') ? `${field('Code')}: ${field('Message')}` : `HTTP ${request.status}`;
}
