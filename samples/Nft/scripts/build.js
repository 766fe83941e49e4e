// Bundles the page into bin/public, and its server into bin/server.js.
import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
const common = { absWorkingDir: root, bundle: true, format: 'esm', target: 'es2025', logLevel: 'warning' };

await build({ ...common, entryPoints: ['web/src/main.ts', 'web/src/encoder.ts'], outdir: 'bin/public', minify: true, sourcemap: true });
await build({ ...common, entryPoints: ['server/server.ts'], outdir: 'bin', platform: 'node', packages: 'external' });
cpSync(`${root}web/public`, `${root}bin/public`, { recursive: true });
cpSync(`${root}node_modules/@mysten/walrus-wasm/web/walrus_wasm_bg.wasm`, `${root}bin/public/encoder.wasm`);
