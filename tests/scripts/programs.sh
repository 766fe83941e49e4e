# shellcheck shell=bash
# Builds and runs test programs. Each run leaves its report and its log in the folder $results.

processors=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
hang_timeout=5m
scenario_tests=Walrus.Scenario.Tests
system_tests=Walrus.System.Tests
# These projects are not in the solution, so that `dotnet test` does not build them.
outside_solution=("$scenario_tests" "$system_tests")
# The namespaces of the system tests with clusters of processes. They have deadlines, so they run last.
clusters='Walrus.System.Tests.Cluster*'
# The projects whose selected tests need root.
privileged=
# The command through which test programs are started, if any.
launcher=()
# Hundreds of short-lived programs share few processors. Remapping compiled code and spinning for work are a tenth of their time.
export DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
export AWS_EC2_METADATA_DISABLED=true

fail() {
  echo "$1" >&2
  exit 2
}

sdk_folder() {
  dirname "$(readlink -f "$(command -v dotnet)")"
}

all_projects() {
  basename -s .csproj tests/*/*.Tests.csproj
}

# sources_with PATTERN: the source files of test projects that match, in any case.
sources_with() {
  grep -rliE "$1" --include='*.cs' --exclude-dir={bin,obj} tests/*.Tests || true
}

projects_with() {
  sources_with "$1" | cut -d/ -f2 | sort -u
}

# compile TARGET OPTION...
compile() {
  # The compiler does not run long enough to gain from profiling itself.
  DOTNET_TieredPGO=0 dotnet build "$@" --no-restore --verbosity quiet
}

restore() {
  # A package source may fail for a moment; a second failure is real.
  dotnet restore "$1" --verbosity quiet || dotnet restore "$1"
}

# build TARGET OPTION...
build() {
  restore "$1"
  compile "$@"
}

# build_projects PROJECT...: these test projects, and what they refer to.
build_projects() {
  local project list=
  for project; do
    if [[ " ${outside_solution[*]} " == *" $project "* ]]; then
      build "tests/$project"
    else
      list+="${list:+, }\"tests/$project/$project.csproj\""
    fi
  done
  [ -n "$list" ] || return 0
  echo "{ \"solution\": { \"path\": \"$PWD/Walrus.Cloud.sln\", \"projects\": [$list] } }" >"$results/projects.slnf"
  build "$results/projects.slnf"
}

# rebuild PROJECT: restores only if a project file has changed since the last time.
rebuild() {
  local stamp=tests/$1/obj/restored
  if [ -e "$stamp" ] && [ -z "$(find ./*.props {src,tests}/*.props {src,tests}/*/*.csproj -newer "$stamp")" ]; then
    compile "tests/$1"
  else
    build "tests/$1"
    touch "$stamp"
  fi
}

program_of() {
  echo "tests/$1/bin/Release/$1"
}

# list_tests PROJECT FILTER...: the full names of the methods. Fails if there are none.
list_tests() {
  TESTINGPLATFORM_EXITCODE_IGNORE=8 "$(program_of "$1")" --xunit-list methods "${@:2}" | grep -E '^\w+(\.[^ .]+)+$'
}

# install_for PROJECT... -- FILTER...: asks the built programs what these tests need, and installs it.
install_for() {
  local project needs tools all='' projects=()
  while [ "$1" != -- ]; do
    projects+=("$1")
    shift
  done
  for project in "${projects[@]}"; do
    # The line reads: "Needs": ["Postgres", "Shell"]
    needs=$(TESTINGPLATFORM_EXITCODE_IGNORE=8 "$(program_of "$project")" --xunit-list traits "${@:2}" | sed -n 's/^"Needs"://p')
    [[ ! $needs =~ Root|Hosts|Containers ]] || privileged+=" $project "
    all+=${needs//[^A-Za-z0-9]/ }
  done
  read -ra tools <<<"$all"
  [ ${#tools[@]} = 0 ] || install_tools "${tools[@]}"
}

# run REPORT PROJECT OPTION...: one test program. Its log is printed if it fails.
run() {
  local report=$1 project=$2 program=("${launcher[@]}" "$(program_of "$2")")
  shift 2
  [[ $privileged != *" $project "* ]] || program=(as_root "${program[@]}")
  run_reporting "$report" 2 "${program[@]}" --results-directory "$results" --report-trx --report-trx-filename "$report.trx" \
    --hangdump --hangdump-timeout "$hang_timeout" --hangdump-type Mini "$@"
}

# run_reporting REPORT CODE COMMAND...: a command that writes REPORT.trx or REPORT/*.trx, and exits with CODE if a test fails.
run_reporting() {
  local report=$1 failed=$2 status=0
  # This stays, and counts as a failure, unless the program ends with a report that explains its exit code.
  echo "FAILED $report did not end" >"$results/$report.failure"
  timed "$report" "${@:3}" >"$results/$report.log" 2>&1 || status=$?
  if [ $status = 0 ] || { [ $status = "$failed" ] && grep -qrs '<Counters .* failed="[1-9]' "$results/$report"{.trx,}; }; then
    rm "$results/$report.failure"
  elif [ $status = 8 ]; then
    echo "FAILED $report selected no test" >"$results/$report.failure"
  else
    { echo "FAILED $report ended with exit code $status"; explain_end "$results/$report.log"; } >"$results/$report.failure"
  fi
  if [ $status = 0 ]; then echo "Passed: $report"; else cat "$results/$report.log"; fi
}

# check NAME COMMAND...: a tool whose failure counts like that of a test.
check() {
  if timed "$@"; then echo "Passed: $1"; else echo "FAILED $1" >"$results/$1.failure"; fi
}

# run_side_by_side PROJECT... -- OPTION...: one program for each processor at a time.
run_side_by_side() (
  local project projects=()
  while [ "$1" != -- ]; do
    projects+=("$1")
    shift
  done
  for project in "${projects[@]}"; do
    while [ "$(jobs -rp | wc -l)" -ge "$processors" ]; do wait -n || true; done
    if [ "$project" = TypeScript ]; then run_typescript; else run "$project" "$project" "${@:2}"; fi &
  done
  wait
)

# run_on_other_processors FILTER...: tests of the codec, with each set of vector instructions that another machine may have.
run_on_other_processors() {
  local tier settings
  for tier in EnableAVX512=0 EnableGFNI=0 'EnableAVX512=0 EnableGFNI=0' EnableAVX2=0 EnableHWIntrinsic=0; do
    # Switching off what the processor lacks would repeat another run.
    if [[ $tier == *AVX512* ]] && lacks avx512f; then continue; fi
    if [[ $tier == *GFNI* ]] && lacks gfni; then continue; fi
    read -ra settings <<<"${tier//Enable/DOTNET_Enable}"
    (
      export "${settings[@]}"
      run "tier-${tier// /-}" Walrus.Core.Tests "$@"
    )
  done
}

lacks() {
  [ -r /proc/cpuinfo ] && ! grep -qw "$1" /proc/cpuinfo
}

# in_background COMMAND...: in a process group of its own, which ends with this script.
in_background() {
  set -m
  "$@" </dev/null &
  background=$!
  set +m
  trap 'kill -- -$background 2>/dev/null' EXIT
}

wait_for_background() {
  local status=0
  wait "$background" || status=$?
  trap - EXIT
  return $status
}
