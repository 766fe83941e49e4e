// Deploys the collection, and serves the page. The page itself talks to the chain and the gateway.
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname } from 'node:path';
import { getAddress } from 'viem';
import type { Settings } from '../web/src/settings.ts';
import { deploy } from './deploy.ts';

const TYPES: Record<string, string> = {
  '.css': 'text/css',
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.svg': 'image/svg+xml',
  '.wasm': 'application/wasm',
};

/** A part of a connection string that Aspire passes. */
function setting(resource: string, key: string): string {
  const part = process.env[`ConnectionStrings__${resource}`]?.split(';').find((text) => text.startsWith(`${key}=`));
  if (!part) throw new Error(`ConnectionStrings__${resource} has no ${key}. Start the sample with its AppHost.`);
  return part.slice(key.length + 1);
}

const [chain, gateway] = [setting('chain', 'Endpoint'), setting('storage', 'Endpoint')];
const settings: Settings = { chain, gateway, collection: await deploy(chain, getAddress(setting('chain', 'Escrow')), gateway) };

const folder = new URL('public/', import.meta.url);
const files = new Map(readdirSync(folder).map((name) => [`/${name}`, readFileSync(new URL(name, folder))]));
files.set('/settings.json', Buffer.from(JSON.stringify(settings)));

createServer((request, response) => {
  const path = request.url?.split('?')[0]?.replace(/^\/$/, '/index.html') ?? '';
  const file = files.get(path);
  if (file) response.writeHead(200, { 'Content-Type': TYPES[extname(path)] ?? 'application/json', 'Cache-Control': 'no-cache' }).end(file);
  else response.writeHead(404).end();
}).listen(Number(process.env.PORT), '127.0.0.1', () => console.log(`The collection is at ${settings.collection}.`));
