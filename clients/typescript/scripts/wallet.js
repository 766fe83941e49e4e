// node scripts/wallet.js [--check]: bundles the dashboard's wallet, or checks that the committed bundle is current.
import { readFileSync, writeFileSync } from 'node:fs';
import { build } from 'esbuild';

const BUNDLE = '../../src/Walrus.Dashboard/Assets/wallet.js';

const { outputFiles } = await build({
  entryPoints: ['wallet/index.ts'],
  bundle: true,
  platform: 'browser',
  format: 'esm',
  target: 'es2025',
  // The client loads these only to verify blobs and proofs, or to decrypt. The wallet trusts its gateway, and has no encryption key.
  external: ['@mysten/walrus-wasm', 'node:*', '*/light-client.ts', '*/compact.ts', '*/rows.ts', '*/cipher.ts'],
  minify: true,
  lineLimit: 120,
  banner: { js: '// Generated from clients/typescript/wallet. Run `node scripts/wallet.js` in clients/typescript to update it.' },
  // A package may be a link to another folder, which must not change the bundle.
  preserveSymlinks: true,
  write: false,
});

if (process.argv[2] !== '--check') {
  writeFileSync(BUNDLE, outputFiles[0].text);
} else if (readFileSync(BUNDLE, 'utf8') !== outputFiles[0].text) {
  process.stderr.write("The dashboard's wallet.js is out of date. Run `node scripts/wallet.js` in clients/typescript.\n");
  process.exitCode = 1;
}
