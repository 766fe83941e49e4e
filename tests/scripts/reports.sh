# shellcheck shell=bash
# Reads what test programs have left in the folder $results.

# open_results FOLDER: empties it for a new run.
open_results() {
  results=$PWD/$1
  rm -rf "$results"
  mkdir -p "$results"
}

# timed NAME COMMAND...: notes its seconds on the clock, and those on the processor.
timed() {
  local TIMEFORMAT="%0R %0U %0S $1"
  { time "${@:2}" 2>&3; } 3>&2 2>>"$results/times"
}

# Programs run side by side, and so do tests: their seconds add up to more than the run's.
list_times() {
  [ -s "$results/times" ] || fail 'There are no reports yet. Run ./test first.'
  echo '  clock  processor'
  sort -nr "$results/times" | awk '{ printf "%5d s  %7d s  %s\n", $1, $2 + $3, $4 }'
  find "$results" -name '*.trx' -exec awk '
    function value(name) { match($0, " " name "=\"[^\"]*"); return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) }
    /<UnitTestResult / { split(value("duration"), time, ":"); print time[1] * 3600 + time[2] * 60 + int(time[3]), value("testName") }' {} + |
    sort -nr | awk 'NR <= 20 { printf "%5d s  %9s  %s\n", $1, "", $2 }'
}

# The full names of the methods that ran.
list_reported_tests() {
  find "$results" -name '*.trx' -exec sed -n 's/.*<TestMethod .* className="\([^"]*\)" name="\([^"]*\)".*/\1.\2/p' {} +
}

# What tests have measured with Timing.Report.
list_timings() {
  find "$results" -name '*.trx' -exec sed -n 's/.*Timing: \([^<]*\).*/  \1/p' {} +
}

# The tests that failed, each with the first lines of its message: what is printed last is what people see.
list_failures() {
  find "$results" -name '*.trx' -exec awk '
    /<UnitTestResult / { failed = /outcome="Failed"/; match($0, /testName="[^"]*"/); name = substr($0, RSTART + 10, RLENGTH - 11) }
    failed && /<Message>/ { sub(/.*<Message>/, ""); print "FAILED " name; said = 0; speaks = 1 }
    speaks && said++ < 12 { line = $0; sub(/<\/Message>.*/, "", line); print "  " line }
    /<\/Message>/ { speaks = 0 }' {} +
  find "$results" -name '*.failure' -exec cat {} +
}

# explain_end LOG: the tests that hung, or the crash, or else the last lines.
explain_end() {
  { grep -aE -m1 -A11 'tests were still running|Unhandled exception|Fatal error' "$1" || tail -n 12 "$1"; } | cut -c1-300 | sed 's/^/  /'
}

# count COUNTER...: adds these up over all reports.
count() {
  find "$results" -name '*.trx' -exec cat {} + | awk -v names="$*" '
    /<Counters / { for (i = split(names, name); i > 0; i--) if (match($0, " " name[i] "=\"[0-9]+")) sum += substr($0, RSTART + length(name[i]) + 3) }
    END { print sum + 0 }'
}

# Prints the failures and the closing line. Fails if a test did, or if none ran.
report() {
  local passed failed
  passed=$(count passed)
  failed=$(($(count failed error timeout aborted) + $(find "$results" -name '*.failure' | wc -l)))
  list_timings
  list_failures
  [ $failed = 0 ] || echo "The seed was WALRUS_TEST_SEED=${WALRUS_TEST_SEED:-1}. The logs are in $results."
  [ $((passed + failed)) != 0 ] || echo 'No test ran.' >&2
  echo "$passed passed, $failed failed, $(count notExecuted) skipped"
  [ $failed = 0 ] && [ "$passed" != 0 ]
}
