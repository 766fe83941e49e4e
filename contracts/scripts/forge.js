#!/usr/bin/env node
// Runs forge and passes its exit code on. The launcher of @foundry-rs/forge exits with 0 even if a test fails.
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';

const platform = `${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;
const program = `@foundry-rs/forge-${platform}/bin/forge${process.platform === 'win32' ? '.exe' : ''}`;
const { status, error } = spawnSync(createRequire(import.meta.url).resolve(program), process.argv.slice(2), { stdio: 'inherit' });
if (error) throw error;
process.exitCode = status ?? 1;
