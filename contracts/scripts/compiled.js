// node scripts/compiled.js [--check]: builds the contracts, and writes compiled/ or checks that it is current.
// The .NET programs embed these files, so that building them needs no Solidity compiler.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
execFileSync(process.execPath, ['scripts/forge.js', 'build', 'src'], { stdio: 'inherit' });

for (const name of ['WalrusLightClient', 'StorageEscrow']) {
  const { abi, bytecode, deployedBytecode } = JSON.parse(readFileSync(`obj/out/${name}.sol/${name}.json`, 'utf8'));
  const immutables = Object.values(deployedBytecode.immutableReferences)
    .flat()
    .sort((a, b) => a.start - b.start);
  const text = `${JSON.stringify({ abi, bytecode: bytecode.object, deployedBytecode: deployedBytecode.object, immutables }, null, 2)}\n`;
  const file = `compiled/${name}.json`;
  if (!process.argv.includes('--check')) writeFileSync(file, text);
  else if (readFileSync(file, 'utf8') !== text) {
    process.stderr.write(`contracts/${file} is out of date. Run: node contracts/scripts/compiled.js\n`);
    process.exitCode = 1;
  }
}
