// Strips the types, because Node 20 cannot. tsc checks them.
import { rmSync } from 'node:fs';
import { build } from 'esbuild';

rmSync('obj', { recursive: true, force: true });
await build({ entryPoints: ['src/**/*.ts', 'test/**/*.ts'], outdir: 'obj', format: 'esm', target: 'es2022', sourcemap: true });
