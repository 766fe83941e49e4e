// node scripts/test.js: runs recorded proofs on two EVMs. It needs the output of `forge build` or `forge test`.
import { build } from 'esbuild';

// This only strips the types, which Node 20 cannot do. tsc checks them.
await build({ entryPoints: ['test/recorded/*.ts'], outdir: 'obj/recorded', format: 'esm', target: 'es2022', sourcemap: true });
await import('../obj/recorded/networks.test.js');
