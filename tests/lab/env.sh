# shellcheck shell=bash
# Source this to use the lab whose folder is $LAB. The clients then know only the lab's Docker engine and Kubernetes.
: "${LAB:?Set LAB to the folder of the lab.}"
scripts=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
tools=$(readlink -f "$scripts/../../artifacts/lab")

export PATH=$tools/bin:$PATH
export DOCKER_HOST=unix://$LAB/machine/docker.sock DOCKER_CONFIG=$LAB/home/.docker KUBECONFIG=$LAB/machine/kubernetes/config
# Without the last slash, the path would differ from the default, and each move into or out of the lab would recompile every project.
export DOTNET_CLI_HOME=${DOTNET_CLI_HOME:-$HOME} NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages/} HOME=$LAB/home
export ContainerBaseImage=localhost:5000/base:1 SDK_CONTAINER_INSECURE_REGISTRIES=localhost:5000
# The lab has no route out, and an MSBuild node that started there must not serve later builds.
export NuGetAudit=false MSBUILDDISABLENODEREUSE=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true
export DOTNET_CLI_TELEMETRY_OPTOUT=true ASPIRE_CLI_TELEMETRY_OPTOUT=true ASPIRE_VERSION_CHECK_DISABLED=true
export features__updateNotificationsEnabled=false ASPIRE_CONSOLE_WIDTH=500 NO_COLOR=1 AWS_EC2_METADATA_DISABLED=true
unset DOCKER_CONTEXT "${!HELM_@}" "${!XDG_@}" AWS_PROFILE {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

# inside COMMAND...: runs a daemon as the lab's root. It starts in /, and finds these scripts in $LAB/scripts.
inside() (
  join_cgroups
  exec nsenter --target "$(cat "$LAB/pid")" --all env -i HOME=/run LAB="$LAB" PATH="$LAB/tools/kubernetes/bin:/usr/sbin:/usr/bin" "$@"
)

join_cgroups() {
  local cgroup
  while read -r cgroup; do echo $BASHPID >"$cgroup/cgroup.procs"; done <"$LAB/cgroups"
}

# await WHAT COMMAND...: repeats the command until it succeeds.
await() {
  local deadline=$((SECONDS + 300))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "$1 did not start. The logs are in $LAB/logs." >&2; return 1; }
    sleep 0.5
  done
}
