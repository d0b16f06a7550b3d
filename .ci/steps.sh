# shellcheck shell=bash
# Runs the steps of .ci/run and .ci/full, measures them, and reports their results. Both scripts include this file.

scratch=$(mktemp -d)
# The log of a step moves to "passed" when the step succeeds, so a step that is killed counts as failed.
mkdir "$scratch/passed" "$scratch/failed"
touch "$scratch/begun" "$scratch/times"
exec </dev/null

# ".ci/install $scratch" puts programs into these folders.
PATH=$PATH:/usr/sbin:$scratch/mysql/bin:$scratch/kubernetes/bin:$scratch/valkey/bin:$scratch/mongodb/bin:$scratch/actionlint/bin:$scratch/dma/bin:$scratch/cron/bin
# The rabbitmq-server in the usual folders is only a wrapper, and that of Debian changes the user.
PATH=/usr/lib/rabbitmq/bin:$PATH:$scratch/rabbitmq/lib/rabbitmq/sbin:$scratch/rabbitmq/bin:$scratch/mkdocs/bin

# Without job control, a step in the background would ignore INT, and so would the commands that its tests interrupt.
set -m
clean_up() {
  for job in $(jobs -pr); do
    kill -- "-$job" 2>/dev/null || true
  done
  wait
  rm -rf "$scratch"
}
trap clean_up EXIT

# Records errors between the steps of a background job, because the main shell would not notice them.
set -E
trap 'echo "$BASH_COMMAND failed" >>"$scratch/failed/script"' ERR

# step NAME COMMAND... runs the command, and prints its times and the totals of its tests. "report" prints the output of a failure.
step() {
  local name=$1 log=$scratch/failed/${1//[^a-zA-Z0-9]/-} result=ok TIMEFORMAT='%0R %0U %0S' times wall user system
  shift
  # The subshell counts only its own children, and not other steps that end meanwhile.
  times=$({ time "$@" >"$log" 2>&1; } 2>&1) || result=FAILED
  read -r wall user system <<<"${times##*$'\n'}"
  printf '%-6s %5d s wall %5d s processor  %s\n' "$result" "$wall" $((user + system)) "$name" | tee -a "$scratch/times"
  sed -n 's/^\[[A-Z]*\] \(Tests run: [1-9].*Skipped: [0-9]*\)$/       \1/p' "$log"
  [ "$result" = FAILED ] || mv "$log" "$scratch/passed"
}

# side_by_side COUNT COMMAND... runs the command in the background, as soon as this shell has fewer than COUNT jobs.
side_by_side() {
  while [ "$(jobs -pr | wc -l)" -ge "$1" ]; do
    wait -n || true
  done
  "${@:2}" &
}

previous_commit() {
  sed -n '$s/.* //p' proof/compatibility/releases.txt
}

# Builds the previous release into the user's Maven repository, unless an earlier run has.
own_repository=$HOME/.m2/repository
build_previous_release() (
  cd proof/compatibility &&
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Dhighlander.repository="$own_repository" src/test/java/dev/highlander/upgrade/Version.java
)

has_passed() {
  grep -q "^ok .*  $1\$" "$scratch/times"
}

has_failed() {
  [ -n "$(ls "$scratch/failed")" ]
}

# Applies a sed script to the reports that tests have written in this run.
from_test_reports() {
  find . -name 'TEST-*.xml' -newer "$scratch/begun" -exec sed -n "$1" {} +
}

skipped_tests() {
  from_test_reports 's/.*<skipped.*TestAbortedException: \(Assumption failed: \)\?//p; t; s/.*<skipped message="\([^"]\+\)".*/\1/p' |
    sort | uniq -c
}

print_failures() {
  # A JVM that crashed or was killed could not print its log, but it has left these files.
  find . \( -path '*/target/test-logs/*.log' -o -name '*-jvmRun*.dump' -o -name '*.dumpstream' \) -newer "$scratch/begun" \
    -exec tail -v -n 400 {} \;
  find . -name 'hs_err_pid*.log' -newer "$scratch/begun" -exec head -v -n 100 {} \;
  for log in "$scratch"/failed/*; do
    printf '\n===== FAILED: %s\n' "${log##*/}"
    sed -E '/^\[INFO\] *($|-{3}|from )/d' "$log"
  done
}

# Prints the summary, and ends the script with status 1 if a step has failed.
report() {
  printf '\nThe slowest test classes, in seconds:\n'
  from_test_reports 's/^<testsuite .* name="\([^"]*\)".* time="\([0-9.]*\)".*/\2 \1/p' | sort -rn | sed -n '1,10s/^/  /p'
  printf '\nSkipped tests, by reason:\n'
  skipped_tests
  if has_failed; then
    print_failures
    # Some viewers keep only the end of a log, so it names the failed tests of all steps once more.
    sed -sn '/^\[INFO\] Results:/,/Tests run:/p' "$scratch"/failed/* | sed -n 's/^\(\[ERROR\]   .\{1,300\}\).*/\1/p'
    sed -n '/^FAILED/p' "$scratch/times"
  fi
  awk -v wall="$SECONDS" '{ sum += $5 } END { printf "\nIn all: %d s wall, %d s processor\n", wall, sum }' "$scratch/times"
  find "$scratch/passed" "$scratch/failed" -type f -exec cat {} + |
    awk '/^\[[A-Z]*\] Tests run: .*Skipped: [0-9]*$/ { run += $4; failed += $6 + $8; skipped += $10 }
      END { printf "%d passed, %d failed, %d skipped\n", run - failed - skipped, failed, skipped }'
  if has_failed; then
    exit 1
  fi
}
