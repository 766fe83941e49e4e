# shellcheck shell=bash
# Checks and tests the TypeScript client. Some tests start the Release builds of the server and the command.

run_typescript() {
  check biome in_client node_modules/.bin/biome check --error-on-warnings
  check tsc in_client node_modules/.bin/tsc --noEmit
  run_node TypeScript test
}

# run_node REPORT FOLDER: the client's test files in this folder.
run_node() {
  run_reporting "$1" 1 in_client test_with_node "$results/$1.trx" "$2"
}

in_client() (
  cd clients/typescript && "$@"
)

test_with_node() {
  node scripts/compile-tests.js &&
    node --test --test-concurrency 1 --test-timeout 600000 --enable-source-maps --test-reporter spec --test-reporter-destination stdout \
      --test-reporter ./obj/test/support/trx.js --test-reporter-destination "$1" "obj/$2"/*.test.js
}
