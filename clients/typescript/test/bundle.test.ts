import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { PACKAGE } from './support/repository.ts';

const MAX_GZIPPED_BYTES = 30_000;

/** Bundles for browsers, which fails on a module of Node. Returns what a page loads before any dynamic import. */
async function bundle(program: string) {
  const { metafile, outputFiles } = await build({
    stdin: { contents: program, resolveDir: PACKAGE },
    absWorkingDir: PACKAGE,
    outdir: 'bundle',
    platform: 'browser',
    format: 'esm',
    bundle: true,
    splitting: true,
    minify: true,
    metafile: true,
    write: false,
  });
  const eager = new Set(['bundle/stdin.js']);
  for (const name of eager) {
    for (const { kind, path } of metafile.outputs[name]?.imports ?? []) if (kind === 'import-statement') eager.add(path);
  }
  const files = outputFiles.filter((file) => [...eager].some((name) => file.path.replaceAll('\\', '/').endsWith(name)));
  assert.equal(files.length, eager.size);
  const inputs = [...eager].flatMap((name) => Object.entries(metafile.outputs[name]?.inputs ?? {}));
  return {
    size: files.reduce((size, file) => size + gzipSync(file.contents).length, 0),
    sources: inputs.filter(([, input]) => input.bytesInOutput > 0).map(([path]) => path),
  };
}

test('storing and reading add at most 30 KB to a bundle, and load neither curves nor WebAssembly up front', async (t) => {
  const { size, sources } = await bundle(`
    import { WalrusClient } from './src/index.ts';
    const walrus = new WalrusClient(location.origin);
    await walrus.read((await walrus.store('hello')).blobId);`);
  t.diagnostic(`${size} bytes gzipped`);
  assert.ok(size <= MAX_GZIPPED_BYTES, `${size} bytes`);
  assert.ok(sources.includes('src/blobs/upload.ts'));
  assert.deepEqual(
    sources.filter((path) => /@noble\/curves|walrus-wasm|collections\/(cipher|cut)/.test(path)),
    [],
  );
});

test('the entries for browsers need nothing of Node', async () => {
  const { sources } = await bundle(`export * from './src/index.ts'; export * from './src/proofs.ts';`);
  assert.ok(sources.includes('src/account/account.ts') && sources.includes('src/proofs/verify.ts'));
});
