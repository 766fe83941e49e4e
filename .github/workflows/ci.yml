name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  sdk:
    name: dotnet test and the tool (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    # The tests have run only on Linux, so the other systems report their results without blocking a release.
    continue-on-error: ${{ matrix.os != 'ubuntu-latest' }}
    timeout-minutes: 45
    defaults:
      run:
        shell: pwsh
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet test
      - run: ./pack
      - run: dotnet tool install Walrus.Tool --prerelease --tool-path artifacts/tool --source "$PWD/artifacts/packages"
      - name: Store and read
        run: |
          $PSNativeCommandUseErrorActionPreference = $true
          $walrus = (Get-Item artifacts/tool/walrus*).FullName
          $up = Start-Process $walrus up -NoNewWindow -PassThru
          curl -fsS --retry 90 --retry-delay 1 --retry-all-errors http://127.0.0.1:31415/health
          & $walrus store LICENSE
          & $walrus read (& $walrus blob-id LICENSE) --out artifacts/read
          $up.Kill($true)
          if ((Get-FileHash LICENSE).Hash -ne (Get-FileHash artifacts/read).Hash) { throw 'The blob differs from the file.' }

  advisories:
    name: Security advisories
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet restore Walrus.Cloud.sln -p:FailOnAdvisories=true

  gate:
    name: All tests
    runs-on: ubuntu-latest
    # The tests use Debian's packages. --init reaps the processes that they kill, and --privileged lets them create
    # network namespaces.
    container:
      image: debian:12
      options: --init --privileged --shm-size 2g
    timeout-minutes: 90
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
      - run: .ci/run

  release:
    if: github.ref_type == 'tag'
    needs: [sdk, advisories, gate]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: ./pack --release
      - name: Draft the release
        working-directory: artifacts/release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=$(cat version)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag is $GITHUB_REF_NAME, but the version is $version." >&2; exit 1; }
          gh release create "$GITHUB_REF_NAME" --draft --title "Walrus.Cloud $version" --notes 'See CHANGELOG.md.' \
            SHA256SUMS ./*.nupkg walrus-*
