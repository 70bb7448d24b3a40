# What the trials of declarations.txt can use. V is 1 in the first run and 2 after the change, and JOB names the Job.
# shellcheck shell=bash disable=SC2154
set -e
lib=$(dirname "$(readlink -f "$(command -v gleaner)")")/../lib

run() { gleaner run --job "$JOB" --refresh "$@"; }

# Writes a script that prints the version.
script() {
  mkdir -p "$(dirname "$1")"
  printf '#!/bin/sh\necho %s\n' "${2:-$V}" >"$1"
  chmod +x "$1"
}

# Packs a class into jar $1. Each call gives the jar other bytes.
pack() { # jar, class, source
  rm -rf classes && mkdir classes && echo "$3" >"$2.java"
  javac -J-XX:TieredStopAtLevel=1 -cp "$lib/*:rates.jar" -d classes "$2.java"
  find classes -exec touch -t "202${V}01010000" {} +
  jar cf "$1" -C classes .
}

# Packs the handler Tax into jar $1. It returns the expression $2, and its main method refreshes a Job with the further calls $3.
handler() {
  pack "$1" Tax "import io.gleaner.api.*; import io.gleaner.item.Bytes; import io.gleaner.worker.handler.*;
    public class Tax implements WorkHandler {
      public Bytes handle(WorkContext c, Bytes item) { return Bytes.utf8($2 + \"\\n\"); }
      public static void main(String[] a) throws Exception {
        try (Job job = Gleaner.job(a[0]).items(java.util.List.of(1)).handler(Tax.class).parallelism(1)
            .onNotice(System.err::println).refresh()${3:-}.start()) {
          job.results().forEach(r -> System.out.print(r.output()));
        } catch (RuntimeException e) {
          System.err.println(e.getMessage());
          System.exit(2);
        }
      }
    }"
}

# Runs that main method with this class path.
app() {
  java -XX:TieredStopAtLevel=1 -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR \
    -cp "$1:$lib/*" Tax "$JOB" "$V"
}

# Makes the second run a dry run on other workers, of which the first run has had none. It ends with 2 if it forecasts a refusal.
elsewhere() {
  [ "$V" = 2 ] || { run -- echo ::: 1; return; }
  run --dry-run -p 1 "$@" -- echo ::: 1 2>forecast
  cat forecast >&2
  ! grep -q 'plan for --redo-all' forecast || exit 2
}

# Keeps ssh's stand-in from seeing this folder, so that files are sent.
hide_folder() {
  # shellcheck disable=SC2016 # the host expands these
  echo 'PATH=$here/hiding:$PATH' >far.rc
  mkdir -p hiding
  # shellcheck disable=SC2016
  printf '#!/bin/sh\nPATH=${PATH#*:}\n[ "$1" = -n ] || exec head "$@"\nhead "$@" | sed s/gleaner-probe/elsewhere/\n' >hiding/head
  chmod +x hiding/head
}
