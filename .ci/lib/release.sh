# .ci/run --release: runs each stage that has not passed for this commit, and records the verdicts.
# shellcheck shell=bash disable=SC2154 # variables are shared with .ci/run

# The verdicts can be committed, so that another checkout continues the verification. The first line of a stage's file has the
# digest of its inputs, its result, its seconds, its skipped tests and its tries. The others are those of classes_in.
verdicts=testing/verdicts
release_logs=$PWD/.gleaner/release

# Prints the files of Gleaner's JUnit classes. The examples are projects of their own, which tests build.
test_files() {
  git ls-files -z -- ':!docs' | grep -zE '/src/test/java/.*(Test|Properties|IT|E2E)\.java$' |
    { xargs -0r grep -LE '^(public )?abstract class' || true; }
}

# Prints "CLASS FILE" for each file on standard input.
with_class_names() {
  awk '{ class = $0; sub(/.*\/src\/test\/java\//, "", class); sub(/\.java$/, "", class); gsub(/\//, ".", class); print class, $0 }'
}

# Prints "CLASS FILE" for each JUnit class that no other Java file mentions. A change to it cannot affect another test.
independent_classes() {
  { git grep -owE '[A-Z][A-Za-z0-9]*(Test|Properties|IT|E2E)' -- '*.java' || true; } |
    awk -F: 'FILENAME == "-" { if ($1 !~ "/" $2 "\\.java$") mentioned[$2]; next }
      { name = $0; sub(/.*\//, "", name); sub(/\.java$/, "", name); if (!(name in mentioned)) print }' - <(test_files) |
    with_class_names
}

# inputs_of STAGE CLASSES prints a digest of the files on which the verdict of a stage depends, given the classes that it has run.
# The stages that check the manual's text depend on every file. The others use at most the code blocks of a Markdown page, and
# nothing of an independent class that belongs to another stage.
inputs_of() {
  git ls-tree -r HEAD | grep -v $'\t'"$verdicts/" |
    if [[ " ${stages_that_read_text[*]} " == *" $1 "* ]]; then
      cat
    else
      awk 'FILENAME == ARGV[1] { has_run[$1]; next }
        FILENAME == ARGV[2] { if (!($1 in has_run)) unused[$2]; next }
        $4 in unused { print $4; next }
        !/\.md$/' <(echo "$2") <(echo "$independent") -
      # shellcheck disable=SC2016 # the backticks are Markdown's
      git ls-files -z '*.md' | xargs -0r awk 'FNR == 1 { inside = 0 } /^ *```/ { inside = !inside } inside { print FILENAME, $0 }'
    fi | git hash-object --stdin
}

# Sets result, seconds, skipped, tries and classes to the verdict of a stage on the current files.
read_verdict() {
  local inputs=
  classes=
  [[ ! -f $verdicts/$1 ]] || { read -r inputs result seconds skipped tries && classes=$(cat); } <"$verdicts/$1"
  [[ $inputs == "$(inputs_of "$1" "$classes")" ]] || result=pending seconds=0 skipped=0 tries=0 classes=
}

write_verdict() {
  printf '%s\n' "$(inputs_of "$1" "$classes") $result $seconds $skipped $tries" ${classes:+"$classes"} >"$verdicts/$1"
}

# Adds up the skipped tests in the totals that Maven and pytest have printed in a log.
count_skipped() {
  sed -nE 's/.*Tests run: .*, Skipped: ([0-9]+)(, Flakes: [0-9]+)?$/\1/p; s/^(.* )?([0-9]+) skipped.* in [0-9.]+s.*/\2/p' "$1" |
    awk '{ sum += $1 } END { print sum + 0 }'
}

# Prints each JUnit class in a log, with the number of its tests that were not skipped.
classes_in() {
  sed -nE 's/.*Tests run: ([0-9]+), .*Skipped: ([0-9]+), .* -- in ([A-Za-z0-9_.]+).*/\1 \2 \3/p' "$1" |
    awk '{ ran[$3] += $1 - $2 } END { for (class in ran) print class, ran[class] }' | LC_ALL=C sort
}

# try_stage NAME OPTION... runs a stage once. The try is recorded first, so that an interrupted one counts too.
try_stage() {
  local stage=$1 log=$release_logs/$1.log start=$SECONDS
  # This has only Maven's standard output. In the whole log, a test's error output can follow a class's name on the same line.
  local junit_log=.gleaner/ci/$1-maven.log
  mkdir -p .gleaner/ci
  : >"$junit_log"
  result=stopped seconds=0 skipped=0 tries=$((tries + 1))
  write_verdict "$stage"
  result=passed
  GLEANER_TEST_ALONE=yes .ci/run --soak "${@:2}" "$stage" 2>&1 | tee "$log" || result=FAILED
  require_unchanged
  seconds=$((SECONDS - start)) skipped=$(count_skipped "$log") classes=$(classes_in "$junit_log")
  write_verdict "$stage"
  [[ $result == passed ]] || cp "$log" "$release_logs/$stage-try-$tries.log"
  # Without a build, no other stage can pass.
  [[ $result == passed || ($stage != lint && $(grep -cE '^build +FAILED' "$log") == 0) ]]
}

require_unchanged() {
  [[ -n $(git status --porcelain -- ":!$verdicts") || $(git rev-parse HEAD) != "$commit" ]] || return 0
  echo "run: --release verifies one commit, but the checkout has changes. Commit or remove them, and run it again." >&2
  exit 2
}

# Prints the table of verdicts, and fails unless every stage has passed and every test class has run.
judge_release() {
  local stage code=0 all_classes='' unrun
  printf '\n==== release of %s\n%-16s %-8s %6s %8s %6s\n' "$(git rev-parse --short HEAD)" stage result time skipped tries
  for stage in "${stages[@]}"; do
    read_verdict "$stage"
    printf '%-16s %-8s %3d:%02d %8d %6d\n' "$stage" "$result" $((seconds / 60)) $((seconds % 60)) "$skipped" "$tries"
    [[ $result == passed ]] || code=1
    all_classes+=$classes$'\n'
  done
  if ((code)); then
    echo "The commit is not verified. The logs are in $release_logs."
    return 1
  fi
  unrun=$(comm -23 <(test_files | with_class_names | cut -d' ' -f1 | sort -u) <(awk '$2 > 0 { print $1 }' <<<"$all_classes" | sort -u))
  if [[ -n $unrun ]]; then
    printf '%s\n' "The commit is not verified, because these test classes have run in no stage:" "$unrun" \
      "If a class has moved to another stage, delete that stage's file in $verdicts."
    return 1
  fi
  echo "The commit is verified."
}

# verify_release STAGE... runs those of the stages that have not passed, and then judges all stages.
verify_release() {
  local stage result seconds skipped tries classes commit independent built=()
  commit=$(git rev-parse HEAD)
  require_unchanged
  independent=$(independent_classes)
  mkdir -p "$verdicts" "$release_logs"
  for stage; do
    read_verdict "$stage"
    if [[ $result != passed ]]; then
      try_stage "$stage" "${built[@]}" || break
      built=(--no-build)
    fi
  done
  judge_release
}
