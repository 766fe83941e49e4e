// Names come from users, so they reach the page only as text.
const $ = (selector, parent = document) => parent.querySelector(selector);
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const isFilm = file => file.type.startsWith("video/");
const countUp = nodes => nodes.filter(Boolean).length;
const dates = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium" });
const maxFileBytes = 100e6, thumbnailPixels = 960, refreshMs = 5000;

let cards = [], pageCount = 1, lastRefresh = 0, viewedId;

async function request(url, options) {
  const response = await fetch(url, { ...options, headers: { "X-Requested-With": "fetch" } });
  if (!response.ok) throw new Error(await response.text() || response.statusText);
  return response;
}

async function refresh() {
  const turn = ++lastRefresh, pages = [];
  try {
    do pages.push(await (await request(`photos?after=${encodeURIComponent(pages.at(-1)?.next ?? "")}`)).json());
    while (pages.length < pageCount && pages.at(-1).next);
  } catch (error) {
    console.error(error);
    $("#network strong").textContent = "No connection. Retrying…";
    $(".nodes").replaceChildren();
    return;
  }
  if (turn !== lastRefresh) return;
  cards = pages.flatMap(page => page.cards);
  render(pages.at(-1));
}

function render({ nodes, epoch, dashboard, next }) {
  $("#network strong").textContent = `${countUp(nodes)} of ${nodes.length} nodes online`;
  $(".epoch").textContent = `Epoch ${epoch}`;
  $(".nodes").replaceChildren(...nodes.map(isUp => create("i", { className: isUp ? "" : "down" })));
  if (dashboard) $("#network").href = new URL("nodes", dashboard);
  $("#empty").hidden = cards.length > 0;
  $("#more").hidden = !next;

  // Elements are reused, so that a refresh neither loads pictures again nor moves the focus.
  const items = cards.map(({ photo, badge }) => {
    const item = document.getElementById(`photo-${photo.id}`) ?? createItem(photo);
    [$(".until", item).textContent, $(".holders", item).textContent] = describe(badge);
    $(".ring", item).style.setProperty("--share", `${badge ? countUp(badge.nodes) / badge.nodes.length : 0}turn`);
    if (badge && dashboard) $(".badge", item).href = new URL(`blobs/${photo.blobId}`, dashboard);
    if (photo.id === viewedId) showDetails(photo, badge);
    return item;
  });
  const shown = $("#cards").children;
  if (items.length !== shown.length || items.some((item, index) => item !== shown[index])) $("#cards").replaceChildren(...items);
}

function describe(badge) {
  if (!badge) return ["Saved,", "not yet on the nodes"];
  const holders = countUp(badge.nodes), state = 3 * holders > badge.nodes.length ? "Safe" : "Paid";
  return [`${state} until ${dates.format(new Date(badge.safeUntil))},`, `on ${holders} of ${badge.nodes.length} nodes`];
}

function createItem(photo) {
  const item = document.importNode($("#card").content.firstElementChild, true);
  item.id = `photo-${photo.id}`;
  item.classList.toggle("film", isFilm(photo));
  $("img", item).src = `photos/${photo.id}/thumbnail`;
  $(".name", item).textContent = photo.name;
  $(".picture", item).onclick = () => view(photo.id);
  return item;
}

function showDetails({ size }, badge) {
  $("#details").textContent = `${size < 1e6 ? `${Math.ceil(size / 1e3)} kB` : `${(size / 1e6).toFixed(1)} MB`} · ${describe(badge).join(" ")}`;
}

function view(id, step = 0) {
  const { photo, badge } = cards.at((cards.findIndex(card => card.photo.id === id) + step) % cards.length);
  const src = `photos/${photo.id}`;
  viewedId = photo.id;
  $("#title").textContent = photo.name;
  showDetails(photo, badge);
  // The extension follows the detected type, so that a download never opens as a web page.
  Object.assign($("#download"), { href: src, download: `${photo.name}.${photo.type.split("/")[1]}` });
  $("#stage").replaceChildren(isFilm(photo)
    ? create("video", { src, controls: true, autoplay: true, playsInline: true })
    : create("img", { src, alt: photo.name }));
  $("#viewer").showModal();
}

async function captureFrame(file) {
  const video = create("video", { src: URL.createObjectURL(file), muted: true });
  try {
    await new Promise((resolve, reject) => Object.assign(video, {
      onloadedmetadata: () => video.currentTime = Math.min(1, video.duration / 2), onseeked: resolve, onerror: reject,
    }));
    return await createImageBitmap(video);
  } finally {
    URL.revokeObjectURL(video.src);
  }
}

async function createThumbnail(file) {
  const picture = await (isFilm(file) ? captureFrame(file) : createImageBitmap(file))
    .catch(cause => { throw new Error("This browser cannot open it as a photo or film.", { cause }); });
  const scale = Math.min(1, thumbnailPixels / Math.max(picture.width, picture.height));
  const canvas = new OffscreenCanvas(Math.ceil(picture.width * scale), Math.ceil(picture.height * scale));
  Object.assign(canvas.getContext("2d"), { imageSmoothingQuality: "high" }).drawImage(picture, 0, 0, canvas.width, canvas.height);
  picture.close();
  return canvas.convertToBlob({ type: "image/jpeg", quality: 0.85 });
}

// Shows a note while the action runs, and its error for a while afterwards.
async function announce(text, action) {
  const note = $("#notes").appendChild(create("p", { textContent: `${text}…` }));
  try {
    await action();
    await refresh();
    note.remove();
  } catch (error) {
    note.textContent = `${text} failed. ${error.message}`;
    setTimeout(() => note.remove(), 10000);
  }
}

async function upload(files) {
  for (const file of files) {
    await announce(`Storing ${file.name}`, async () => {
      if (file.size > maxFileBytes) throw new Error(`It is larger than ${maxFileBytes / 1e6} MB.`);
      const body = new FormData();
      body.append("original", file, "original");
      body.append("thumbnail", await createThumbnail(file), "thumbnail");
      await request(`photos?${new URLSearchParams({ name: file.name.replace(/(?<=.)\.\w+$/, "") })}`, { method: "POST", body });
    });
  }
}

$("#add").onclick = () => $("#files").click();
$("#files").onchange = ({ target }) => { upload([...target.files]); target.value = ""; };
$("#more").onclick = () => { pageCount++; refresh(); };
$("#previous").onclick = () => view(viewedId, -1);
$("#next").onclick = () => view(viewedId, 1);
$("#close").onclick = () => $("#viewer").close();
$("#viewer").onclose = () => $("#stage").replaceChildren();
$("#viewer").onkeydown = ({ key, target }) => {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
  if (step && target.tagName !== "VIDEO") view(viewedId, step);
};
$("#delete").onclick = () => {
  if (!confirm(`Delete ${$("#title").textContent}?`)) return;
  $("#viewer").close();
  announce("Deleting", () => request(`photos/${viewedId}`, { method: "DELETE" }));
};
for (const type of ["dragover", "dragleave", "drop"]) {
  addEventListener(type, event => {
    if ($("#viewer").open || !event.dataTransfer.types.includes("Files")) return;
    event.preventDefault();
    document.body.classList.toggle("dropping", type === "dragover");
    if (type === "drop") upload([...event.dataTransfer.files]);
  });
}

async function poll() {
  if (!document.hidden || lastRefresh === 0) await refresh();
  setTimeout(poll, refreshMs);
}

poll();
