#!/usr/bin/env node
// Lets forge use the compiler of the npm package solc. Forge asks for --version, and sends standard JSON.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { text } from 'node:stream/consumers';

const require = createRequire(import.meta.url);

if (process.argv.includes('--version')) {
  // Loading the compiler takes a second, and forge asks on every run.
  process.stdout.write(`solc, the solidity compiler commandline interface\nVersion: ${require('solc/package.json').version}\n`);
} else {
  // Forge leaves out some sources of a library that lies outside the project.
  const read = (path) => ({ contents: readFileSync(path, 'utf8') });
  process.stdout.write(require('solc').compile(await text(process.stdin), { import: read }));
}
