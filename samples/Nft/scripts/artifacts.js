// node scripts/artifacts.js [--check]: compiles the contract, and writes web/src/artifacts.ts or checks that it is current.
// With that file, running the sample needs no Solidity compiler.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('../contracts', import.meta.url)));
execFileSync(process.execPath, ['../../../contracts/scripts/forge.js', 'build', 'src'], { stdio: 'inherit' });

const read = (path) => JSON.parse(readFileSync(path, 'utf8'));
const keepsakes = read('obj/out/Keepsakes.sol/Keepsakes.json');
const [client, escrow] = ['WalrusLightClient', 'StorageEscrow'].map((name) => read(`../../../contracts/compiled/${name}.json`).abi);

function declare(name, abi) {
  const lines = abi.map((item) => `  ${JSON.stringify(item, (key, value) => (key === 'internalType' ? undefined : value))},\n`);
  return `export const ${name} = [\n${[...new Set(lines)].join('')}] as const;\n`;
}

// The collection passes on the errors of the contracts that it calls.
const errors = [...client, ...escrow].filter((item) => item.type === 'error');
const used = escrow.filter((item) => item.type === 'error' || ['endowmentOf', 'fund', 'stateOf'].includes(item.name));
const text = [
  '// Written by scripts/artifacts.js.\n',
  declare('keepsakesAbi', [...keepsakes.abi, ...errors]),
  declare('escrowAbi', used),
  `export const keepsakesCode = '${keepsakes.bytecode.object}';\n`,
].join('\n');

const file = '../web/src/artifacts.ts';
if (!process.argv.includes('--check')) writeFileSync(file, text);
else if (readFileSync(file, 'utf8') !== text) {
  process.stderr.write('samples/Nft/web/src/artifacts.ts is out of date. Run: node samples/Nft/scripts/artifacts.js\n');
  process.exitCode = 1;
}
