// Shows the network that serves this page. At LABEL.localhost, the gateway has the same port; below /v1/, it has the same origin.
const label = /^([0-9a-z]{50})\.localhost$/.exec(location.hostname)?.[1];
const gateway = label ? `http://127.0.0.1:${location.port}` : location.origin;
const summary = document.getElementById('summary');

/** A label is the collection's id in base 36. */
function idOf(label) {
  const number = [...label].reduce((sum, digit) => sum * 36n + BigInt(Number.parseInt(digit, 36)), 0n);
  const bytes = Uint8Array.from({ length: 32 }, (_, index) => Number((number >> BigInt(8 * (31 - index))) & 255n));
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** With --site, the label names a site instead, and nothing is shown. */
async function showCollection(id) {
  const href = `${gateway}/v1/collections/${id}/assets/`;
  const response = await fetch(href, { method: 'HEAD' });
  if (!response.ok) return;
  document.getElementById('collection').textContent = id;
  Object.assign(document.getElementById('files'), { href, hidden: false });
}

function element(tag, className, ...children) {
  const created = Object.assign(document.createElement(tag), { className });
  created.append(...children);
  return created;
}

function drawNode(node) {
  const shards = Array.from({ length: node.shards }, () => element('i', ''));
  return element('li', node.state, node.name, element('div', 'shards', ...shards));
}

function describe({ nodes, shards, tolerance }) {
  const up = nodes.filter((node) => node.state !== 'down').length;
  const margin = tolerance.reads < 0 ? 'That is too few to read.' : `This page survives the loss of ${tolerance.reads} more.`;
  return `Each square is one of ${shards} shards. ${up} of ${nodes.length} nodes are up. ${margin}`;
}

async function showNetwork() {
  try {
    const response = await fetch(`${gateway}/v1/network/status`);
    const status = await response.json();
    const nodes = status.nodes.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
    document.getElementById('nodes').replaceChildren(...nodes.map(drawNode));
    summary.textContent = describe(status);
  } catch (failure) {
    summary.textContent = `Cannot read the network's status from ${gateway}: ${failure.message}`;
  }
  setTimeout(showNetwork, 3000);
}

await showNetwork();
if (label) await showCollection(idOf(label));
