name: Campaign

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  # Each night tries other values, and other kills.
  WALRUS_TEST_SEED: ${{ github.run_number }}

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v4
      # The suite of containers needs cgroup v1, which these runners lack.
      - id: list
        run: |
          bash ./test suites >table
          echo "suites=$(sed '1d; $d; /^containers /d; s/ .*//' table | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  suite:
    name: ${{ matrix.suite }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    runs-on: ubuntu-latest
    # As for the gate in ci.yml.
    container:
      image: debian:12
      options: --init --privileged --shm-size 2g
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72 procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: git config --global --add safe.directory "$PWD"
      - run: ./test campaign ${{ matrix.suite }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.suite }}
          path: artifacts/suites
