# shellcheck shell=bash
# Checks and tests the smart contracts, and those of the NFT sample. All tools come from contracts/node_modules.

run_contracts() {
  # This compiles the tests too, of which the recorded proofs need one.
  run_foundry Contracts contracts
  check compiled-contracts in_contracts node scripts/compiled.js --check
  check contracts-biome in_contracts node_modules/.bin/biome check --error-on-warnings
  check contracts-tsc in_contracts node_modules/.bin/tsc --noEmit
  run_recorded_proofs
  run_foundry NftContracts samples/Nft/contracts
  check_nft_sample
}

# The proofs of tests/vectors/evm.json, or of WALRUS_EVM_VECTORS, on two EVMs. They need the output of `forge build` or `forge test`.
run_recorded_proofs() {
  run_reporting RecordedProofs 1 in_contracts timeout --foreground 15m node --test --test-isolation=none \
    --test-reporter spec --test-reporter-destination stdout \
    --test-reporter ../clients/typescript/scripts/trx.js --test-reporter-destination "$results/RecordedProofs.trx" \
    'test/recorded/*.test.ts'
}

# The same with those that the suite has just recorded from running networks.
run_new_proofs() {
  check contracts-build in_contracts node scripts/forge.js build
  WALRUS_EVM_VECTORS=$PWD/artifacts/evm.json run_recorded_proofs
}

# run_foundry REPORT FOLDER: a Foundry project's tests, format and lint.
run_foundry() {
  run_reporting "$1" 1 timeout --foreground 30m node contracts/scripts/forge-report.js "$2" "$results/$1.trx"
  check "$1-format" node contracts/scripts/forge.js fmt --check --root "$2"
  # Without --disc, solhint looks for updates.
  check "$1-solhint" contracts/node_modules/.bin/solhint --disc --noPoster --max-warnings 0 \
    --config contracts/.solhint.json "$2/src/**/*.sol"
}

in_contracts() (
  cd contracts && "$@"
)
