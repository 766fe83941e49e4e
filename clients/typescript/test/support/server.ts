import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { WalrusAccount, WalrusClient, type WalrusClientOptions } from '../../src/index.ts';
import { listen } from './http.ts';
import { DOTNET_ENVIRONMENT, programOf } from './repository.ts';

const NODES = 4;

/** The largest blob has 7.8 MB: enough for a resumable upload, and for chunks of the full size. */
export const SHARDS = 22;

/** A development network in a process of its own. `WALRUS_SERVER` names the program. */
export class TestServer {
  url = '';
  #folder = '';
  #process: ChildProcess | undefined;

  /** The folder of its key files. */
  get keys(): string {
    return join(this.#folder, 'keys');
  }

  async start(): Promise<void> {
    const port = await findFreePorts(1 + NODES);
    this.url = `http://127.0.0.1:${port}`;
    this.#folder = await mkdtemp(join(tmpdir(), 'walrus-'));
    const options = {
      data: 'memory',
      roles: 'node,gateway',
      dev: true,
      keys: this.keys,
      nodes: NODES,
      shards: SHARDS,
      'gateway-port': port,
      'node-base-port': port + 1,
    };
    const words = Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]);
    const server = spawn(programOf('WALRUS_SERVER', 'Walrus.Server', 'Walrus.Server'), words, {
      cwd: this.#folder,
      stdio: ['ignore', 'pipe', 'inherit'],
      env: DOTNET_ENVIRONMENT,
    });
    await once(server, 'spawn');
    this.#process = server;
    process.once('exit', () => server.kill('SIGKILL'));
    const log: string[] = [];
    await new Promise<void>((resolve, reject) => {
      createInterface(server.stdout).on('line', (line) => (line === 'ready' ? resolve() : log.push(line)));
      server.once('close', (code) => reject(new Error(`The server exited with ${code} before it was ready:\n${log.join('\n')}`)));
    });
  }

  async stop(): Promise<void> {
    if (this.#process?.kill('SIGKILL')) await once(this.#process, 'close');
    await rm(this.#folder, { recursive: true });
  }

  client(options: WalrusClientOptions = {}): WalrusClient {
    return new WalrusClient(this.url, { retryDelay: 0, ...options });
  }

  /** A client whose account is new, and has so many FROST. */
  async owner(options: WalrusClientOptions = {}, amount = 1e12): Promise<WalrusClient> {
    const walrus = this.client({ account: WalrusAccount.generate(), ...options });
    await this.#post('dev/v1/faucet', { address: walrus.account.address, amount });
    return walrus;
  }

  /** Runs the `walrus` command against it, with the development account as the wallet. Returns its output. */
  async run(...words: string[]): Promise<string> {
    const env = { ...DOTNET_ENVIRONMENT, WALRUS_WALLET: join(this.keys, 'development.account.key') };
    const command = programOf('WALRUS_COMMAND', 'Walrus.Cli', 'walrus');
    return (await promisify(execFile)(command, [...words, '--url', this.url], { env })).stdout;
  }

  advanceEpochs(epochs: number): Promise<void> {
    return this.#post('dev/v1/clock/advance', { epochs });
  }

  switchNode(index: number, action: 'stop' | 'start'): Promise<void> {
    return this.#post(`dev/v1/nodes/${index}/${action}`, {});
  }

  async getText(path: string): Promise<string> {
    const response = await fetch(`${this.url}/${path}`);
    const text = await response.text();
    assert.equal(response.status, 200, `${path}: ${text}`);
    return text;
  }

  async getJson<T>(path: string): Promise<T> {
    return JSON.parse(await this.getText(path)) as T;
  }

  /** The blob objects that an account owns. */
  async countBlobs(owner: WalrusClient): Promise<number> {
    const { objects } = await this.getJson<{ objects: { type: string }[] }>(`v1/ledger/accounts/${owner.account.address}`);
    return objects.filter((object) => object.type === 'blob').length;
  }

  async #post(path: string, body: object): Promise<void> {
    const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
    const response = await fetch(`${this.url}/${path}`, request);
    assert.ok(response.ok, `${path}: ${await response.text()}`);
  }
}

/** The first of some free ports in a row. They lie below those that the system hands out by itself. */
async function findFreePorts(count: number): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const first = randomInt(10_000, 20_000);
    const probes = Array.from({ length: count }, () => createServer());
    const results = await Promise.allSettled(probes.map((probe, index) => listen(probe, first + index)));
    await Promise.all(probes.filter((probe) => probe.listening).map((probe) => once(probe.close(), 'close')));
    const refusal = results.find((result) => result.status === 'rejected');
    if (!refusal) return first;
    if (attempt === 20) throw refusal.reason;
  }
}
