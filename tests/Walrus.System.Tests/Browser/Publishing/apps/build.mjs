// node build.mjs APP: prints the folder with the app's static build. It builds only after the app or its packages have changed.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';

const BUILDERS = { next: ['next', 'out'], astro: ['astro', 'dist'], sveltekit: ['vite', 'build'] };

const app = process.argv[2];
const [program, output] = BUILDERS[app];
const source = join(import.meta.dirname, app);
const tools = join(import.meta.dirname, '../../../../../artifacts/frameworks');

const hash = createHash('sha256').update(readFileSync(join(tools, 'node_modules', program, 'package.json')));
for (const path of readdirSync(source, { recursive: true }).sort()) {
  if (statSync(join(source, path)).isFile()) hash.update(path).update(readFileSync(join(source, path)));
}

const project = join(tools, 'builds', `${app}-${hash.digest('hex').slice(0, 12)}`);
const finished = join(project, 'finished');
if (!existsSync(finished)) {
  cpSync(source, project, { recursive: true });
  const env = { ...process.env, NEXT_TELEMETRY_DISABLED: '1', ASTRO_TELEMETRY_DISABLED: '1' };
  execFileSync(join(tools, 'node_modules/.bin', program), ['build'], { cwd: project, env, stdio: ['ignore', 2, 2] });
  renameSync(join(project, output), finished);
}
console.log(finished);
