# shellcheck shell=bash
# Checks and tests the TypeScript client. Some tests start the Release builds of the server and the command.

build_for_typescript() {
  build src/Walrus.Server
  build src/Walrus.Cli
}

run_typescript() {
  check biome in_client node_modules/.bin/biome check --error-on-warnings
  check tsc in_client node_modules/.bin/tsc --noEmit
  check wallet-bundle in_client node scripts/wallet.js --check
  run_node TypeScript test
}

# run_node REPORT FOLDER: the client's test files in this folder. They share one process, because loading takes longer than most tests.
run_node() {
  run_reporting "$1" 1 in_client timeout --foreground 15m node --test --test-isolation=none \
    --test-reporter spec --test-reporter-destination stdout \
    --test-reporter ./scripts/trx.js --test-reporter-destination "$results/$1.trx" "$2/*.test.ts"
}

in_client() (
  cd clients/typescript && "$@"
)
