# .ci/run --release: runs each stage that has not passed for this commit, and remembers the verdicts in .gleaner/release.
# shellcheck shell=bash disable=SC2154 # variables are shared with .ci/run

verdicts=$PWD/.gleaner/release

# Prints a digest of the files on which a stage's verdict depends. Other stages than those that check the manual's text
# use at most its examples, so they depend only on the code blocks of a Markdown page.
inputs_of() {
  if [[ " ${stages_that_read_text[*]} " == *" $1 "* ]]; then
    git rev-parse 'HEAD^{tree}'
    return
  fi
  {
    git ls-tree -r HEAD | grep -v '\.md$'
    # shellcheck disable=SC2016 # the backticks are Markdown's
    git ls-files -z '*.md' | xargs -0r awk 'FNR == 1 { inside = 0 } /^ *```/ { inside = !inside } inside { print FILENAME, $0 }'
  } | git hash-object --stdin
}

# Sets result, seconds, skipped and tries to the verdict of a stage on the current files.
read_verdict() {
  local inputs=
  [[ ! -f $verdicts/$1 ]] || read -r inputs result seconds skipped tries <"$verdicts/$1"
  [[ $inputs == "$(inputs_of "$1")" ]] || result=pending seconds=0 skipped=0 tries=0
}

# Adds up the skipped tests in the totals that Maven and pytest have printed in a log.
count_skipped() {
  sed -nE 's/.*Tests run: .*, Skipped: ([0-9]+)(, Flakes: [0-9]+)?$/\1/p; s/^(.* )?([0-9]+) skipped.* in [0-9.]+s.*/\2/p' "$1" |
    awk '{ sum += $1 } END { print sum + 0 }'
}

# Prints the JUnit classes in a log that have not skipped all their tests.
classes_that_ran() {
  sed -nE 's/.*Tests run: ([0-9]+), .*Skipped: ([0-9]+), .* -- in ([A-Za-z0-9_.]+).*/\1 \2 \3/p' "$1" | awk '$1 > $2 { print $3 }'
}

# Prints Gleaner's JUnit classes. The examples are projects of their own, which tests build.
test_classes() {
  git ls-files -z -- ':!docs' | grep -zE '/src/test/java/.*(Test|Properties|IT|E2E)\.java$' |
    { xargs -0r grep -LE '^(public )?abstract class' || true; } | sed 's#.*/src/test/java/##; s#\.java$##; s#/#.#g'
}

# try_stage NAME OPTION... runs a stage once. The try is recorded first, so that an interrupted one counts too.
try_stage() {
  local stage=$1 log=$verdicts/$1.log start=$SECONDS inputs verdict=passed
  inputs=$(inputs_of "$stage")
  echo "$inputs stopped 0 0 $((tries + 1))" >"$verdicts/$stage"
  GLEANER_TEST_ALONE=yes .ci/run --soak "${@:2}" "$stage" 2>&1 | tee "$log" || verdict=FAILED
  echo "$inputs $verdict $((SECONDS - start)) $(count_skipped "$log") $((tries + 1))" >"$verdicts/$stage"
  [[ $verdict == passed ]] || cp "$log" "$verdicts/$stage-try-$((tries + 1)).log"
  # Without a build, no other stage can pass.
  [[ $verdict == passed || ($stage != lint && $(grep -cE '^build +FAILED' "$log") == 0) ]]
}

# Prints the table of verdicts, and fails unless every stage has passed and every test class has run.
judge_release() {
  local stage code=0 unrun
  printf '\n==== release of %s\n%-16s %-8s %6s %8s %6s\n' "$(git rev-parse --short HEAD)" stage result time skipped tries
  for stage in "${stages[@]}"; do
    read_verdict "$stage"
    printf '%-16s %-8s %3d:%02d %8d %6d\n' "$stage" "$result" $((seconds / 60)) $((seconds % 60)) "$skipped" "$tries"
    [[ $result == passed ]] || code=1
  done
  if ((code)); then
    echo "The commit is not verified. The logs are in $verdicts."
    return 1
  fi
  unrun=$(comm -23 <(test_classes | sort -u) <(for stage in "${stages[@]}"; do classes_that_ran "$verdicts/$stage.log"; done | sort -u))
  if [[ -n $unrun ]]; then
    printf '%s\n' "The commit is not verified, because these test classes have run in no stage:" "$unrun"
    return 1
  fi
  echo "The commit is verified."
}

verify_release() {
  local stage result seconds skipped tries commit built=()
  commit=$(git rev-parse HEAD)
  mkdir -p "$verdicts"
  for stage in "${stages[@]}" ''; do
    if [[ -n $(git status --porcelain) || $(git rev-parse HEAD) != "$commit" ]]; then
      echo "run: --release verifies one commit, but the checkout has changes. Commit or remove them, and run it again." >&2
      return 2
    fi
    [[ -n $stage ]] || break
    read_verdict "$stage"
    if [[ $result != passed ]]; then
      try_stage "$stage" "${built[@]}" || break
      built=(--no-build)
    fi
  done
  judge_release
}
