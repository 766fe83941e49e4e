// node scripts/forge-report.js PROJECT FILE: runs a project's Foundry tests, and writes a report that `./test` counts with the others.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import trx from '../../clients/typescript/scripts/trx.js';

const [project, report] = process.argv.slice(2);
const seed = `0x${BigInt(process.env.WALRUS_TEST_SEED ?? 1).toString(16)}`;
const words = [fileURLToPath(new URL('forge.js', import.meta.url)), 'test', '--json', '--fuzz-seed', seed];
const options = { cwd: project, stdio: ['ignore', 'pipe', 'inherit'], maxBuffer: 1 << 30 };
const { stdout, status, error: cause } = spawnSync(process.execPath, words, options);
if (cause) throw new Error(`Forge cannot start in ${project}.`, { cause });

// Forge prints no results if the sources do not compile, or if there are no tests.
if (!String(stdout).startsWith('{')) {
  process.stderr.write(stdout);
  process.exit(2);
}

/** Forge writes durations like "1s 20ms 3µs". */
function milliseconds(duration) {
  const units = { m: 60_000, s: 1000, ms: 1 };
  return [...String(duration).matchAll(/(\d+)(ms|m|s)\b/g)].reduce((sum, [, count, unit]) => sum + count * units[unit], 0);
}

const events = Object.entries(JSON.parse(stdout)).flatMap(([suite, { test_results }]) =>
  Object.entries(test_results).map(([name, result]) => {
    const error = result.status === 'Failure' ? (result.reason ?? 'The test reverted.') : undefined;
    process.stdout.write(`${result.status} ${suite} ${name} ${error ?? ''}\n`);
    const details = { duration_ms: milliseconds(result.duration), error };
    return {
      type: error ? 'test:fail' : 'test:pass',
      data: { name, file: suite.split(':')[1], skip: result.status === 'Skipped', details },
    };
  }),
);
let text = '';
for await (const part of trx(events)) text += part;
writeFileSync(report, text);
process.exitCode = status ?? 2;
