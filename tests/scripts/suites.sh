# shellcheck shell=bash
# The campaign: the suites that tests/Walrus.Support/Suite.cs names. Each leaves its logs in artifacts/suites/NAME, and adds a line
# "NAME RESULT COMMIT SECONDS DAY" to the record.

record=artifacts/suites/record

all_suites() {
  sed -n 's/^    \([A-Z][A-Za-z0-9]*\),$/\L\1/p' tests/Walrus.Support/Suite.cs
}

# A result counts for a commit only if nothing was changed since.
this_commit() {
  echo "$(git rev-parse --short=8 HEAD)$([ -z "$(git status --porcelain)" ] || echo -dirty)"
}

has_passed() {
  local commit
  commit=$(this_commit)
  [[ $commit != *-dirty && $(last_result "$1") == "$1 passed $commit "* ]]
}

last_result() {
  [ ! -e $record ] || awk -v suite="$1" '$1 == suite { last = $0 } END { print last }' $record
}

missing_suites() {
  local suite
  for suite in $(all_suites); do
    has_passed "$suite" || echo "$suite"
  done
}

list_suites() {
  local suite result commit seconds day missing total=0
  printf '%-12s %-10s %-15s %7s  %s\n' suite result commit minutes day
  for suite in $(all_suites); do
    read -r _ result commit seconds day <<<"$(last_result "$suite")"
    printf '%-12s %-10s %-15s %7s  %s\n' "$suite" "${result:-not run}" "$commit" "${seconds:+$(((seconds + 59) / 60))}" "$day"
    total=$((total + ${seconds:-0}))
  done
  missing=$(missing_suites | xargs)
  echo "These runs took $(((total + 59) / 60)) minutes. Missing on $(this_commit): ${missing:-none}."
}

# list_touched_suites COMMIT: the suites that the changes since that commit touch, whether they are committed or not.
list_touched_suites() {
  local file touched
  git rev-parse --quiet --verify "$1^{commit}" >/dev/null || fail "Unknown commit '$1'."
  touched=$(
    { git diff --name-only --no-renames "$1" --; git ls-files --others --exclude-standard; } | while read -r file; do
      suites_of "$file"
    done
  )
  touched=$(all_suites | { grep -xF "$touched" || true; } | xargs)
  echo "The changes since $1 touch: ${touched:-no suite}."
}

# suites_of FILE: the suites that list it in tests/suites.txt, and those whose tests it has.
suites_of() {
  local row pattern
  [[ $1 != *.md ]] || return 0
  while read -ra row; do
    for pattern in "${row[@]:1}"; do
      # shellcheck disable=SC2053 # The right side is a pattern.
      [[ $1 != $pattern ]] || echo "${row[0]}"
    done
  done < <(grep -v '^#' tests/suites.txt)
  [[ $1 != tests/*.Tests/*.cs || ! -e $1 ]] || sed -n 's/.*\bSuite\.\([A-Za-z0-9]*\).*/\L\1/p' "$1"
}

# campaign [SUITE...]
campaign() {
  local suite commit status suites=("$@") failed=()
  for suite; do
    all_suites | grep -qxF "$suite" || fail "Unknown suite '$suite'. Choose from: $(all_suites | xargs)"
  done
  [ $# -gt 0 ] || read -ra suites <<<"$(missing_suites | xargs)"
  for suite in "${suites[@]}"; do
    echo "Suite $suite"
    commit=$(this_commit)
    add_result "$suite" unfinished "$commit" 0
    # In a condition, the shell would not stop at a failed command.
    set +e
    (set -e; run_suite "$suite" "$commit")
    status=$?
    set -e
    [ $status = 0 ] || failed+=("$suite")
  done
  list_suites
  [ ${#failed[@]} = 0 ] || { echo "FAILED: ${failed[*]}"; exit 1; }
}

# add_result SUITE RESULT COMMIT SECONDS
add_result() {
  mkdir -p "$(dirname $record)"
  echo "$* $(date -u +%F)" >>$record
}

run_suite() {
  local suite=$1 commit=$2 started projects result=passed hang_timeout=30m
  install_certificates
  install_tools "${gate_tools[@]}"
  open_results "artifacts/suites/$suite"
  if [ "$suite" = seeds ]; then
    read -ra projects <<<"$(projects_with '\.ForAll' | xargs)"
  else
    read -ra projects <<<"$(projects_with "Suite\.$suite\b" | xargs)"
  fi
  build_projects "${projects[@]}"
  install_for "${projects[@]}" -- --filter-trait "Suite=$suite"
  [ "$suite" != packages ] || build_for_typescript
  started=$SECONDS
  if [ "$suite" = seeds ]; then
    run_new_seeds "${projects[@]}"
  else
    run_marked_tests "$suite" "${projects[@]}"
  fi
  [ "$suite" != packages ] || run_node npm-package test/package
  [ "$suite" != contracts ] || run_new_proofs
  report || result=failed
  [ "$commit" = "$(this_commit)" ] || commit=${commit%-dirty}-dirty
  add_result "$suite" $result "$commit" $((SECONDS - started))
  [ $result = passed ]
}

# run_marked_tests SUITE PROJECT...: as in the gate, clusters of processes run last, because they have deadlines.
run_marked_tests() {
  local filter=(--filter-trait "Suite=$1" --ignore-exit-code 8)
  run_side_by_side "${@:2}" -- "${filter[@]}" --filter-not-namespace "$clusters"
  [[ " ${*:2} " != *" $system_tests "* ]] || run clusters $system_tests "${filter[@]}" --filter-namespace "$clusters"
}

# run_new_seeds PROJECT...: the classes that have properties, and all the codec's tests on the other processors.
run_new_seeds() {
  local classes
  export WALRUS_TEST_SEED=${WALRUS_TEST_SEED:-$((RANDOM * 32768 + RANDOM))}
  echo "WALRUS_TEST_SEED=$WALRUS_TEST_SEED"
  mapfile -t classes < <(sources_with '\.ForAll' | sed 's|.*/\(.*\)\.cs|*.\1|')
  run_on_other_processors --filter-class '*.BlobVectorTests' '*.ErasureCoding.*' '*.Merkle.*' &
  run_side_by_side "$@" -- --filter-class "${classes[@]}" --filter-not-trait Category=Campaign
  wait
}
