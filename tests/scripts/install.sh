# shellcheck shell=bash
# Installs the tools that tests declare with [Needs]: Debian's packages into the system, and the others into artifacts/.

# The gate installs these while the build runs.
gate_tools=(Anvil Azurite Chromium Compose Helm Hosts NetlifyRedirector Nginx PgBouncer Postgres Promtool
  Python S3Clients Shellcheck Systemd TypeScript)
# While this program refuses, installing a package starts no service.
policy=/usr/sbin/policy-rc.d
refusal='exit 101 # Walrus.Cloud is installing tools for its tests.'

# packages_of TOOL: its Debian packages, each as FILE=PACKAGE. A package is needed if its file is missing.
packages_of() {
  case $1 in
    Shell) echo /bin/kill=procps /usr/bin/curl=curl /usr/bin/openssl=openssl /usr/bin/git=git /usr/bin/jq=jq ;;
    Hosts) echo /usr/sbin/ip=iproute2 /usr/sbin/nft=nftables "$(packages_of Shell)" ;;
    SlowLinks) echo /usr/bin/vde_switch=vde-switch /usr/bin/wirefilter=vde-wirefilter ;;
    S3Clients | LatestS3Clients)
      echo /usr/bin/aws=awscli /usr/lib/python3/dist-packages/boto3=python3-boto3
      echo /usr/bin/rclone=rclone /usr/bin/restic=restic "$(packages_of Shell)"
      ;;
    Chromium) echo /usr/bin/chromium-headless-shell=chromium-headless-shell ;;
    Compose) echo /usr/bin/docker-compose=docker-compose ;;
    Containers) echo "$(packages_of Ext4)" /usr/sbin/ip=iproute2 "$(packages_of Shell)" ;;
    Emulators) echo /usr/lib/wine/wine64=wine64 /usr/bin/wine=wine /usr/bin/qemu-aarch64=qemu-user ;;
    Ext4) echo /usr/sbin/mkfs.ext4=e2fsprogs /usr/sbin/losetup=mount ;;
    Faketime) echo "/usr/lib/$(uname -m)-linux-gnu/faketime/libfaketimeMT.so.1=libfaketime" ;;
    Litestream) echo /usr/bin/sqlite3=sqlite3 ;;
    NetlifyRedirector) ;;
    Nginx) echo /usr/sbin/nginx=nginx-light ;;
    Patroni) echo /usr/bin/patroni=patroni /usr/bin/etcd=etcd-server /usr/lib/python3/dist-packages/etcd=python3-etcd ;;
    PgBackRest) echo /usr/bin/pgbackrest=pgbackrest ;;
    PgBouncer) echo /usr/sbin/pgbouncer=pgbouncer ;;
    Postgres) echo '/usr/lib/postgresql/*/bin/initdb=postgresql' ;;
    Promtool) echo /usr/bin/promtool=prometheus ;;
    Python) echo /usr/bin/python3=python3 ;;
    Redis) echo /usr/bin/redis-server=redis-server ;;
    Registry) echo /usr/bin/docker-registry=docker-registry ;;
    Shellcheck) echo /usr/bin/shellcheck=shellcheck ;;
    Systemd) echo /usr/bin/systemd-analyze=systemd ;;
    Xfs) echo /usr/sbin/mkfs.xfs=xfsprogs /usr/sbin/losetup=mount ;;
    Tcpdump) echo /usr/bin/tcpdump=tcpdump ;;
    Anvil | Aspire | Aspire17 | Azurite | Datasets | Frameworks | Hardhat | Helm | Kubernetes | Node | OpenIdProvider | Root) ;;
    Minio | TypeScript | Vite) ;;
    *) fail "tests/scripts/install.sh does not know the tool $1." ;;
  esac
}

# fetch TOOL: its parts that do not come from Debian.
fetch() {
  case $1 in
    Anvil) from_lock_file contracts ;;
    Aspire) [ -x artifacts/aspire/aspire ] || dotnet tool install Aspire.Cli --version 13.6.5 --tool-path artifacts/aspire ;;
    Aspire17) [ -x artifacts/aspire-17/aspire ] || dotnet tool install Aspire.Cli --version 17.0.0 --tool-path artifacts/aspire-17 ;;
    Azurite) from_npm azurite azurite@3.38.0 ;;
    Chromium) from_npm axe axe-core@4.14.2 ;;
    Containers) fetch_lab ;;
    Datasets) from_conda_forge zarr-duckdb python python-duckdb 'zarr>=3' fsspec aiohttp requests ;;
    Emulators) [ -d artifacts/arm64 ] || fetch_arm64_libraries ;;
    Hardhat) from_npm hardhat hardhat@3.18.0 ;;
    Frameworks)
      from_npm frameworks next@16.5.3 react@19.3.1 react-dom@19.3.1 astro@7.5.8 svelte@5.66.0 @sveltejs/kit@3.7.1 \
        @sveltejs/adapter-static@4.0.2 @sveltejs/vite-plugin-svelte@7.5.0 vite@8.4.6
      ;;
    Helm) command -v helm >/dev/null || from_conda_forge helm helm kubernetes-helm ;;
    Kubernetes) from_conda_forge kubernetes kube-apiserver kubernetes-server kubernetes-client etcd ;;
    LatestS3Clients)
      from_npm s3-sdks @aws-sdk/client-s3@3.1203.0 @aws-sdk/lib-storage@3.1203.0 @aws-sdk/s3-request-presigner@3.1203.0 minio@8.0.7 \
        zod@4.7.4 @aws-lambda-powertools/parser@2.35.0
      from_conda_forge s3-clients node awscli boto3 rclone restic s5cmd minio-client s3cmd django django-storages opentofu 'nodejs>=26'
      # s3fs pins its own boto3.
      from_conda_forge s3-python python minio 's3fs>=2025' boto3
      ;;
    Litestream) from_conda_forge litestream litestream 'litestream>=0.5.10' ;;
    Minio) from_conda_forge minio mc minio-server minio-client ;;
    NetlifyRedirector) from_npm netlify netlify-redirector@0.5.0 ;;
    # The tests that push the image have no route out, and its first build downloads the compiler.
    Registry) dotnet restore src/Walrus.Server/Image/Precompile.proj --use-current-runtime ;;
    Node) use_recent_node ;;
    OpenIdProvider) from_npm oidc oidc-provider@9.17.0 ;;
    TypeScript) from_lock_file clients/typescript ;;
    Vite) from_npm vite vite@8.4.6 create-vite@9.4.2 ;;
  esac
}

# install_tools TOOL...
install_tools() {
  local tool listed='' packages
  for tool; do listed+=" $(packages_of "$tool")"; done
  read -ra packages <<<"${listed//$'\n'/ }"
  [ ${#packages[@]} = 0 ] || from_debian "${packages[@]}"
  for tool; do fetch "$tool"; done
}

# The restore needs them.
install_certificates() {
  from_debian /etc/ssl/certs/ca-certificates.crt=ca-certificates
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo -E env "PATH=$PATH:/usr/sbin:/sbin" "$@"; fi
}

# from_debian FILE=PACKAGE...: installs the packages whose files are missing. At a terminal, it asks first.
from_debian() {
  local entry reply missing=()
  for entry; do
    compgen -G "${entry%=*}" >/dev/null || [[ " ${missing[*]} " == *" ${entry#*=} "* ]] || missing+=("${entry#*=}")
  done
  [ ${#missing[@]} != 0 ] || return 0
  echo "The tests need these Debian packages: ${missing[*]}" >&2
  command -v apt-get >/dev/null || fail "Use the dev container, or run 'dotnet test', which needs only the SDK."
  [ "$(id -u)" = 0 ] || command -v sudo >/dev/null || fail "Installing them needs root. 'dotnet test' needs only the SDK."
  if [ -t 0 ]; then
    read -rp 'Install them? No service will be left running. [y/N] ' reply || reply=
    [[ $reply == [Yy]* ]] || fail "They were not installed. 'dotnet test' needs only the SDK."
  fi
  install_without_services "${missing[@]}"
}

# Debian starts a server when it is installed, and at every boot. The tests start their own.
install_without_services() (
  new=()
  for service in docker-registry etcd nginx patroni pgbouncer postgresql prometheus redis-server; do
    [ -e "/etc/init.d/$service" ] || new+=("$service")
  done
  trap 'end_installation "${new[@]}"' EXIT
  if [ ! -e $policy ]; then
    printf '#!/bin/sh\n%s\n' "$refusal" | as_root tee $policy >/dev/null
    as_root chmod 755 $policy
  fi
  as_root apt-get update -qq
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
)

# end_installation SERVICE...: runs after a failure too. A system's own policy stays, and may have let these services start.
end_installation() {
  if grep -qsxF "$refusal" $policy; then as_root rm $policy; fi
  for service; do
    [ -e "/etc/init.d/$service" ] || continue
    as_root /usr/sbin/update-rc.d "$service" disable
    as_root /usr/sbin/service "$service" stop >/dev/null || echo "Could not stop the service $service." >&2
  done
}

# The npm packages need Node 26, and Debian 12 has 18.
use_recent_node() {
  if ! command -v npm >/dev/null || ! { echo v26.0.0; node --version 2>/dev/null || echo v0; } | sort --version-sort --check=quiet; then
    from_conda_forge node node 'nodejs>=26'
    PATH=$PWD/artifacts/node/bin:$PATH
  fi
}

# from_npm FOLDER PACKAGE@VERSION...: unless these versions are there.
from_npm() {
  use_recent_node
  grep -qsxF "${*:2}" "artifacts/$1/installed" && return
  npm install --prefix "artifacts/$1" --no-save --no-package-lock --no-audit --no-fund --silent "${@:2}"
  echo "${*:2}" >"artifacts/$1/installed"
}

# from_lock_file FOLDER: what its package-lock.json lists.
from_lock_file() {
  use_recent_node
  [ "$1/node_modules/.package-lock.json" -nt "$1/package-lock.json" ] ||
    npm ci --prefix "$1" --ignore-scripts --no-audit --no-fund --loglevel error >/dev/null
}

# from_conda_forge FOLDER PROGRAM PACKAGE...: unless the program is there.
from_conda_forge() {
  [ -x "artifacts/$1/bin/$2" ] && return
  command -v micromamba >/dev/null || fail "The tests need $2, which comes from conda-forge. Install micromamba: https://mamba.readthedocs.io"
  micromamba create -q -y -p "$PWD/artifacts/$1" --override-channels -c conda-forge "${@:3}"
}

# The engines of tests/lab. They run only there, so nothing is installed on the system.
fetch_lab() {
  fetch Aspire
  from_conda_forge lab/compose docker-compose 'docker-compose<3'
  from_conda_forge lab/kubernetes kubelet kubernetes-{server,node,client}'<1.35' kubernetes-helm etcd coredns
  from_conda_forge lab/postgres postgres postgresql=17 --relocate-prefix /opt/postgres
  [ -e artifacts/lab/debian.tar ] || as_root tests/lab/fetch.sh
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
