# shellcheck shell=bash
# Installs the servers and tools that tests use: Debian's into the system, the others into artifacts/.

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo -E env "PATH=$PATH" "$@"; fi
}

# from_debian FILE PACKAGE...: installs the packages whose files are missing.
from_debian() {
  local missing=()
  while [ $# -gt 0 ]; do
    [ -e "$1" ] || missing+=("$2")
    shift 2
  done
  [ ${#missing[@]} = 0 ] && return
  command -v apt-get >/dev/null || fail "These are missing (as Debian names them): ${missing[*]}"
  as_root apt-get update -qq
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# from_npm FOLDER PACKAGE@VERSION...
from_npm() {
  local last=${!#}
  [ -e "artifacts/$1/node_modules/${last%@*}/package.json" ] ||
    npm install --prefix "artifacts/$1" --no-save --no-package-lock --no-audit --no-fund --silent "${@:2}"
}

# from_conda_forge FOLDER PROGRAM PACKAGE...: unless the program is there.
from_conda_forge() {
  [ -x "artifacts/$1/bin/$2" ] && return
  command -v micromamba >/dev/null || fail "The tests need $2, which comes from conda-forge. Install micromamba: https://mamba.readthedocs.io"
  micromamba create -q -y -p "$PWD/artifacts/$1" --override-channels -c conda-forge "${@:3}"
}

install_certificates() {
  from_debian /etc/ssl/certs/ca-certificates.crt ca-certificates
}

install_for_gate() {
  from_debian /usr/lib/postgresql postgresql \
    /usr/sbin/pgbouncer pgbouncer \
    /usr/bin/node nodejs \
    /usr/bin/npm npm \
    /usr/bin/redis-server redis-server \
    /usr/bin/chromium-headless-shell chromium-headless-shell \
    /usr/sbin/nginx nginx-light \
    /usr/bin/systemd-analyze systemd \
    /usr/bin/docker-compose docker-compose \
    /usr/bin/promtool prometheus \
    /bin/kill procps \
    /usr/bin/curl curl \
    /usr/bin/openssl openssl \
    /usr/bin/aws awscli \
    /usr/lib/python3/dist-packages/boto3 python3-boto3 \
    /usr/bin/rclone rclone \
    /usr/bin/restic restic \
    /usr/sbin/ip iproute2 \
    /usr/sbin/nft nftables \
    /usr/bin/shellcheck shellcheck \
    "/usr/lib/$(uname -m)-linux-gnu/faketime/libfaketimeMT.so.1" libfaketime
  from_npm azurite azurite@3.37.0
  from_npm axe axe-core@4.14.1
  from_npm oidc oidc-provider@8.8.1
  command -v helm >/dev/null || from_conda_forge helm helm kubernetes-helm
  install_for_contracts
}

# from_lock_file FOLDER: what its package-lock.json lists. These packages need Node 20.19, and Debian 12 has 18.
from_lock_file() {
  if ! { echo v20.19.0; node --version 2>/dev/null || echo v0; } | sort --version-sort --check=quiet; then
    from_conda_forge node node 'nodejs>=22'
    PATH=$PWD/artifacts/node/bin:$PATH
  fi
  [ "$1/node_modules/.package-lock.json" -nt "$1/package-lock.json" ] ||
    npm ci --prefix "$1" --ignore-scripts --no-audit --no-fund --loglevel error >/dev/null
}

install_for_typescript() {
  from_lock_file clients/typescript
}

# .NET tests start anvil from here too.
install_for_contracts() {
  from_lock_file contracts
}

# The quick projects need only the SDK.
install_for_project() {
  grep -qF "/$1.csproj" tests/Quick.slnf || install_for_gate
}

install_for_suite() {
  install_certificates
  install_for_gate
  from_debian /usr/bin/vde_switch vde-switch /usr/bin/wirefilter vde-wirefilter /usr/bin/tcpdump tcpdump
  case $1 in
    deployments)
      from_conda_forge kubernetes kube-apiserver kubernetes-server kubernetes-client etcd
      ;;
    s3* | backups)
      from_npm s3-sdks @aws-sdk/client-s3@3.1194.0 @aws-sdk/lib-storage@3.1193.0 @aws-sdk/s3-request-presigner@3.1184.0 minio@8.0.7
      from_conda_forge s3-clients tofu awscli boto3 rclone restic s5cmd minio-client s3cmd django django-storages opentofu
      # s3fs pins its own boto3.
      from_conda_forge s3-python python minio 's3fs>=2025' boto3
      ;;
    packages)
      install_for_typescript
      ;;
    publishing)
      from_npm vite vite@6.4.1 create-vite@6.5.0
      from_conda_forge datasets python python-duckdb fsspec aiohttp requests
      ;;
    release)
      install_for_typescript
      from_debian /usr/lib/wine/wine64 wine64 /usr/bin/wine wine /usr/bin/qemu-aarch64 qemu-user
      [ -d artifacts/arm64 ] || fetch_arm64_libraries
      ;;
  esac
}

# Debian's ARM64 libraries for qemu. apt works with lists of its own, so that the system stays as it is.
fetch_arm64_libraries() (
  mkdir -p artifacts/arm64-packages/lists/partial
  cd artifacts/arm64-packages || exit
  local package apt=(apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o APT::Sandbox::User="$(id -un)"
    -o Dir::State::Lists="$PWD/lists" -o Dir::State::status=/dev/null -o Dir::Cache="$PWD")
  "${apt[@]}" update
  "${apt[@]}" download libc6 libgcc-s1 libstdc++6 libssl3
  for package in *.deb; do dpkg -x "$package" root; done
  mv root ../arm64
)
