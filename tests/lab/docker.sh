#!/usr/bin/env bash
# Starts the lab's Docker engine and its registry, localhost:5000, and builds the stand-ins for public images. Run it in the lab's network.
set -euo pipefail
# shellcheck source=tests/lab/env.sh
source "$(dirname "$0")/env.sh"
cd "$scripts/images"

mkdir -p "$DOCKER_CONFIG/cli-plugins"
ln -s "$tools/compose/bin/docker-compose" "$DOCKER_CONFIG/cli-plugins"
cat >"$LAB/registry.yaml" <<END
version: 0.1
storage: {filesystem: {rootdirectory: $LAB/machine/registry}}
http: {addr: "127.0.0.1:5000"}
END
inside docker-registry serve "$LAB/registry.yaml" >"$LAB/logs/registry.log" 2>&1 &
inside dockerd --host "$DOCKER_HOST" --data-root "$LAB/machine/docker" --group 0 >"$LAB/logs/dockerd.log" 2>&1 &
await Docker docker info
await 'The registry' curl -fs http://localhost:5000/v2/

# build NAME IMAGE FILE...: builds NAME.Dockerfile with these arguments of tar as its context, and pushes the image.
build() {
  tar -c "$1.Dockerfile" "${@:3}" | DOCKER_BUILDKIT=0 docker build --quiet --file "$1.Dockerfile" --tag "localhost:5000/$2" -
  docker push --quiet "localhost:5000/$2"
}

docker import "$tools/debian.tar" debian:stand-in
build base base:1 -C "$(dirname "$(readlink -f "$(command -v dotnet)")")" dotnet host shared
build pause pause:1
build postgres library/postgres:17 postgres.sh -C "$tools" postgres
docker tag localhost:5000/library/postgres:17 postgres:17
