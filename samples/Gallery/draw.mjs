// Draws the twenty pictures and the film in Gallery/examples. Run `node draw.mjs`; it needs an ffmpeg that reads SVG, such as Debian's.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const width = 1200, height = 800, shore = 530;

// Zenith, sky, horizon, sun, distant land, near land.
const lights = {
  dawn: ["#5b6bb0", "#e9a3b4", "#ffe0b8", "#fff6e0", "#9a83b8", "#252650"],
  noon: ["#2a7fc9", "#86c8ec", "#e6f6f7", "#ffffff", "#5c9cc4", "#0d3550"],
  gold: ["#e9804d", "#f9bc6b", "#ffedbd", "#fffbe8", "#d9794e", "#4a1f2b"],
  dusk: ["#2b2468", "#c2528b", "#ffac70", "#ffe9b8", "#7b4590", "#17123a"],
  mist: ["#6fb0ab", "#bfe0cd", "#f6f3d5", "#fffef2", "#69a898", "#0d3437"],
  night: ["#070d2b", "#12305a", "#2c7488", "#dff3f5", "#21507a", "#050c1e"],
};

let seed;
const random = (min = 0, max = 1) => min + (max - min) * (seed = seed * 48271 % 2147483647) / 2147483647;
const range = (count, make) => Array.from({ length: count }, (_, index) => make(index));
const repeat = (count, draw) => range(count, draw).join("");
const channel = (color, index) => parseInt(color.slice(1 + 2 * index, 3 + 2 * index), 16);
const mix = (from, to, share) => "#" + repeat(3, i => Math.round(channel(from, i) * (1 - share) + channel(to, i) * share).toString(16).padStart(2, "0"));
const polygon = (points, fill, opacity = 1) => `<polygon points="${points.join(" ")}" fill="${fill}" opacity="${opacity}"/>`;
const ellipse = (x, y, rx, ry, fill, opacity = 1) => `<ellipse cx="${x}" cy="${y}" rx="${rx}" ry="${ry}" fill="${fill}" opacity="${opacity}"/>`;
const box = (x, y, w, h, fill, opacity = 1) => polygon([[x, y], [x + w, y], [x + w, y + h], [x, y + h]], fill, opacity);
const land = (line, fill) => polygon([...line, [line.at(-1)[0], height], [line[0][0], height]], fill);

let gradients;
function gradient(colors, kind = "linear") {
  const stops = colors.map((color, index) => `<stop offset="${index / (colors.length - 1)}" stop-color="${color}"/>`).join("");
  return `url(#g${gradients.push(`<${kind}Gradient id="g${gradients.length}" x2="0" y2="1">${stops}</${kind}Gradient>`) - 1})`;
}

// A rough line between two points, by moving midpoints.
function jagged(from, to, roughness, depth, sideways = 0) {
  if (depth === 0) return [from, to];
  const middle = [(from[0] + to[0]) / 2 + random(-sideways, sideways), (from[1] + to[1]) / 2 + random(-roughness, roughness)];
  return [[from, middle], [middle, to]].flatMap(([a, b]) => jagged(a, b, roughness * 0.53, depth - 1, sideways * 0.6));
}

function sky({ zenith, air, horizon, sun, darkness, sunX, sunY }) {
  const curtain = gradient(["#8a6bff00", "#59b8e044", "#5cffb8cc", "#5cffb800"]), phase = random(0, 6), radius = 58 - 30 * darkness;
  const aurora = repeat(300, i => box(i * 4, 10 + 65 * Math.sin(i / 38 + phase) + 18 * Math.sin(i / 11), 8, 290, curtain, darkness * random(0.36, 0.46)));
  const cloud = gradient([`${sun}77`, `${sun}00`], "radial");
  return box(0, 0, width, height, gradient([zenith, air, horizon, horizon]))
    + repeat(140, () => ellipse(random(0, width), random(0, 440), 1.5, 1.5, "#fff", darkness * random())) + (darkness > 0 ? aurora : "")
    + ellipse(sunX, sunY, radius * 6, radius * 6, gradient([`${sun}bb`, `${sun}33`, `${sun}00`], "radial")) + ellipse(sunX, sunY, radius, radius, sun)
    + repeat(9, () => ellipse(random(0, width), random(70, 380), random(140, 320), random(8, 22), cloud, 1 - darkness));
}

const pine = (x, y, size, fill) => box(x - size / 60, y - size / 2, size / 30, size, fill) + repeat(7, tier => {
  const top = y - size + tier * size * 0.11, reach = size * (0.055 + tier * 0.028);
  return polygon([[x, top], [x + reach, top + size * 0.26], [x, top + size * 0.23], [x - reach, top + size * 0.26]], fill);
});

const birds = ({ near, darkness, sunX }) => repeat(5, () =>
  `<path d="M${width - sunX + random(-120, 120)} ${random(130, 250)}q9-8 16 3q7-11 16-6" fill="none" stroke="${near}" stroke-width="2.5" opacity="${0.6 * (1 - darkness)}"/>`);

function peak(x, rise, reach, lit, shade) {
  const top = [x, shore - rise], left = jagged(top, [x - reach, shore], rise / 8, 4), right = jagged(top, [x + reach, shore], rise / 8, 4).reverse();
  return polygon([...left, ...right], lit) + polygon([...jagged(top, [x + reach / 6, shore], 0, 3, reach / 5), ...right], shade);
}

// Shapes on the shore, with their reflection.
function water({ horizon, air, zenith, near, sun, sunX }, shapes) {
  return shapes + box(0, shore, width, height - shore, gradient([mix(horizon, air, 0.4), mix(air, zenith, 0.6), mix(zenith, near, 0.6)]))
    + `<g transform="translate(0 ${1.75 * shore}) scale(1 -0.75)" opacity="0.4">${shapes}</g>`
    + repeat(36, i => ellipse(sunX + random(-1, 1) * (20 + 2 * i), shore + 4 + i * 6, random(12, 70), 1.6, sun, 0.7 - i / 56))
    + repeat(50, () => ellipse(random(0, width), random(shore, height), random(20, 90), 1.2, horizon, 0.2));
}

const boat = (x, y, { sun, near }) => `<g transform="translate(${x} ${y})">${ellipse(0, 16, 60, 5, near, 0.3)}
  <path d="M-46 0h96l-18 15h-66z" fill="${near}"/><path d="M0-5v-118q-14 66-44 118zM6-5v-100q32 50 38 100z" fill="${sun}"/></g>`;

function forest(light) {
  return birds(light) + repeat(6, layer => {
    const y = 370 + layer * 76, color = mix(mix(light.far, light.horizon, 0.35 / (1 + layer)), light.near, (layer / 5) ** 1.5);
    const line = jagged([0, y + random(-60, 40)], [width, y + random(-60, 40)], 130 - layer * 17, 7);
    const trees = line.filter(() => layer > 2 && random() < 1.12 - layer * 0.2).map(([x, y]) => pine(x, y + 8, random(1, 2.2) * 2.35 ** layer, color));
    return land(line, gradient([color, mix(color, light.horizon, 0.5 - layer / 10), color])) + trees.join("");
  });
}

function fjord(light) {
  const { far, near, sun, horizon, boatX } = light, haze = mix(far, horizon, 0.45);
  const lit = gradient([sun, mix(far, horizon, 0.4), far]), shade = gradient([mix(far, sun, 0.25), mix(far, near, 0.35), mix(far, near, 0.45)]);
  const peaks = repeat(6, i => peak(i * 240, random(110, 190), 260, haze, mix(haze, far, 0.4)))
    + [[380, 340], [130, 250], [590, 190], [1130, 230]].map(([x, rise]) => peak(x + random(-60, 60), rise, rise * 1.15, lit, shade)).join("")
    + repeat(110, () => pine(random(0, 640), shore, random(10, 32), mix(far, near, 0.7)));
  return water(light, peaks) + boat(boatX, 650, light) + land(jagged([760, height], [width, 700], 20, 5), near)
    + repeat(6, i => pine(990 + i * 42, 775 - i * 8, random(110, 200) + i * 32, near));
}

function ice(light) {
  const { sun, air, far, zenith } = light, lit = gradient([sun, mix(sun, air, 0.55)]), shade = gradient([mix(sun, zenith, 0.45), far]);
  const berg = (x, size) => repeat(4, i => {
    const left = x + (i - 2) * size * 0.42, top = shore - size * [0.45, 1, 0.7, 0.3][i] * random(0.85, 1.1), at = share => left + size * share;
    const edge = [[at(0.3), top], [at(random(0.2, 0.4)), (top + shore) / 2], [at(0.36), shore]];
    return polygon([[at(-0.16), shore], [at(0.06), top + size * random(0.05, 0.2)], ...edge], lit) + polygon([...edge, [at(0.75), shore], [at(0.52), top + size * 0.16]], shade);
  });
  return birds(light) + water(light, berg(1080, 70) + berg(70, 50) + berg(random(380, 500), 280)) + repeat(11, i => {
    const x = (i * 467 + random(0, 90)) % width, size = 22 + i * 9;
    const floe = range(7, corner => [x + size * Math.cos(corner * 0.9) * random(0.7, 1.2), 560 + i * 19 + size * Math.sin(corner * 0.9) / 6]);
    return polygon(floe.map(([x, y]) => [x, y + 3 + i]), far) + polygon(floe, lit);
  });
}

function dunes({ far, near, horizon }) {
  return repeat(5, layer => {
    const x = (layer % 2 ? 850 : 330) + random(-160, 160), y = 370 + layer * 66, color = mix(mix(horizon, far, 0.35 + layer * 0.15), near, layer * 0.06);
    const slope = `M${x} ${y}c-130 0-330 190-1100 190V900`;
    return `<path d="${slope}H${x + 1100}V${y + 170}C${x + 400} ${y + 190} ${x + 150} ${y} ${x} ${y}" fill="${gradient([mix(color, horizon, 0.3), far])}"/>
      <path d="${slope}H${x + 200}C${x - 380} ${y + 150} ${x + 190} ${y + 90} ${x} ${y}" fill="${gradient([mix(color, near, 0.25 + layer * 0.08), near])}"/>`;
  });
}

function coast(light) {
  const { far, near, sun, horizon, darkness } = light, x = random(250, 340), red = mix("#d8453e", near, 0.15 + darkness / 3), haze = mix(far, horizon, 0.3);
  const tower = repeat(5, i => polygon([[x - 20 - 3 * i, 250 + 44 * i], [x + 20 + 3 * i, 250 + 44 * i], [x + 23 + 3 * i, 295 + 44 * i], [x - 23 - 3 * i, 295 + 44 * i]], i % 2 ? red : sun))
    + polygon([[x - 20, 250], [x - 4, 250], [x - 8, 471], [x - 35, 471]], near, 0.25) + ellipse(x, 228, 110, 110, gradient(["#ffe9a8bb", "#ffe9a800"], "radial"))
    + box(x - 15, 212, 30, 32, "#ffe9a8") + box(x - 29, 243, 58, 8, near) + polygon([[x - 24, 213], [x, 186], [x + 24, 213]], near)
    + box(x - 140, 420, 84, 50, mix(sun, far, 0.3)) + polygon([[x - 150, 422], [x - 128, 394], [x - 68, 394], [x - 46, 422]], red) + box(x - 106, 432, 14, 14, near);
  const cliff = (edge, y, fill) => land([...jagged([0, y - 8], [edge, y], 8, 4), ...jagged([edge, y], [edge + 260, height], 50, 5, 50)], fill);
  return birds(light) + water(light, peak(1100, 70, 240, haze, far)) + boat(light.boatX + 180, 610, light) + tower
    + cliff(x + 110, 458, gradient([mix(far, near, 0.5), near])) + cliff(x - 110, 590, near);
}

function draw(scene, [zenith, air, horizon, sun, far, near], number, moment) {
  [seed, gradients] = [1234567 * (number + 3), []];
  const light = { zenith, air, horizon, sun, far, near, sunX: random(740, 920), sunY: random(190, 300), boatX: random(600, 760), ...moment };
  const shapes = sky(light) + scene(light), mirror = number % 2 ? `translate(${width}) scale(-1 1)` : "scale(1)";
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}"><defs>${gradients.join("")}</defs><g transform="${mirror}">${shapes}</g></svg>`;
}

// The fjord at a time of day from 0 to 1.
function drawFrame(time) {
  const day = [lights.dawn, lights.noon, lights.gold, lights.dusk, lights.night, lights.night], position = time * 5, step = Math.floor(position);
  const colors = day[step].map((color, index) => mix(color, day[step + 1][index], position - step));
  return draw(fjord, colors, 0, {
    darkness: Math.min(Math.max(position - 3, 0), 1), sunX: 640 + 340 * time, sunY: 170 + 2000 * (time - 0.32) ** 2, boatX: 300 + 620 * time,
  });
}

const pictures = [
  ["morning-mist", forest, "mist"], ["amber-dunes", dunes, "gold"], ["drift-ice", ice, "noon"], ["night-watch", coast, "night"],
  ["first-light", coast, "dawn"], ["northern-lights", fjord, "night"], ["autumn-ridges", forest, "gold"], ["rose-ice", ice, "dawn"],
  ["clear-day", fjord, "noon"], ["violet-sands", dunes, "dusk"], ["quiet-cape", coast, "mist"], ["afterglow", forest, "dusk"],
  ["polar-night", ice, "night"], ["golden-hour", fjord, "gold"], ["snowdrifts", dunes, "noon"], ["green-water", fjord, "mist"],
  ["homeward", coast, "gold"], ["blue-hills", forest, "noon"], ["midnight-sun", ice, "dusk"], ["soft-wind", dunes, "dawn"],
];

const scratch = mkdtempSync(join(tmpdir(), "gallery-"));
function encode(name, frames, options) {
  frames.forEach((frame, index) => writeFileSync(join(scratch, `${name}-${index}.svg`), frame));
  const output = fileURLToPath(new URL(`Gallery/examples/${name}`, import.meta.url));
  execFileSync("ffmpeg", ["-v", "error", "-y", "-framerate", "15", "-i", join(scratch, `${name}-%d.svg`), ...options.split(" "), output]);
}

try {
  pictures.forEach(([name, scene, light], index) => encode(
    `${String(index + 1).padStart(2, "0")}-${name}.webp`, [draw(scene, lights[light], index + 1, { darkness: Number(light === "night") })], "-quality 88"));
  encode("00-a-day-at-the-fjord.jpg", [drawFrame(0.59)], "-q:v 3");
  encode("00-a-day-at-the-fjord.webm", range(225, frame => drawFrame(frame / 225)), "-c:v libvpx-vp9 -pix_fmt yuv420p -crf 40 -b:v 0 -g 45 -cpu-used 5");
} finally {
  rmSync(scratch, { recursive: true });
}
