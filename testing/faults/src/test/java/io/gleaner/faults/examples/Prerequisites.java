package io.gleaner.faults.examples;

/** Creates the Jobs and objects that an example mentions but that its page does not create. */
final class Prerequisites {
  /** Shell functions for the commands of the table. */
  static final String FUNCTIONS =
      """
      deleted() { gleaner delete "$1" --force; }
      filled() { deleted "$1"; gleaner fill --job "$1" -a names.txt; }
      completed() { gleaner run -p 1 --job "$1" -a names.txt -- echo; }
      failed() {
        touch broken
        seq "$2" | gleaner run --job "$1" --max-attempts 1 --tolerate-failed-items $(($2 - 1)) -- 'test ! -e broken || test -z {}'
        rm broken
      }
      silent() {
        seq 1 | gleaner fill --job "$1" --lease 3s
        gleaner worker --job "$1" --host "$2" -- sh -c 'kill -9 $PPID'
        for try in $(seq 60); do gleaner status "$1" | grep -q silent && break; done
      }
      applied() { gleaner apply -f pi.yaml -f hello.yaml; }
      pi_completed() { applied; gleaner wait job/pi --for=condition=complete --timeout 3m; }
      pi_running() { sed 's/print bpi([0-9]*)/sleep 1200/' pi.yaml | gleaner apply -f -; }
      """;

  /** Each row has a page, a part of an example, and commands. The first matching row applies. */
  private static final String TABLE =
      """
      resources.md :: count-kmers :: ./make-reads
      watching.md :: top thumbs :: completed thumbs
      run-on-kubernetes.md :: wait thumbs :: completed thumbs
      help/attach :: train :: completed train
      help/cancel :: tiles :: deleted tiles; seq 50 | gleaner fill --job tiles
      help/create :: cronjob/hello :: applied
      help/dead-letters :: thumbs :: failed thumbs 1
      help/declare-dead :: renders :: silent renders lab2
      help/delete :: thumbs :: completed thumbs
      help/delete :: job/pi :: applied
      help/delete :: pi.yaml :: gleaner wait job/pi --for=delete; applied
      help/describe :: job/pi :: applied
      help/fill :: --follow :: deleted thumbs; gleaner worker --job thumbs -- echo &
      help/fill :: thumbs :: deleted thumbs
      help/get :: jobs :: applied
      help/logs :: train --failed :: completed train
      help/logs :: job/pi :: pi_completed
      help/logs :: wqj/thumbs :: gleaner apply -f thumbs.yaml; gleaner wait wqj/thumbs --for=condition=complete --timeout 3m
      help/report :: thumbs :: completed thumbs
      help/results :: thumbs :: completed thumbs
      help/resume :: thumbs :: filled thumbs; gleaner suspend thumbs
      help/resume :: job/pi :: pi_running; gleaner suspend job/pi
      help/retry :: thumbs :: failed thumbs 1
      help/retry :: frames :: failed frames 42
      help/scale :: train :: gleaner run --job train -p 1 --detach -- 'until [ -e scaled ]; do sleep 0.2; done; echo {}' ::: 1
      help/scale :: job/pi :: touch scaled; gleaner wait train; pi_running
      help/seal :: thumbs :: seq 1000 | gleaner fill --job thumbs --no-seal
      help/status :: thumbs :: completed thumbs
      help/suspend :: thumbs :: filled thumbs
      help/suspend :: scans :: filled scans
      help/suspend :: job/pi :: pi_running
      help/top :: thumbs :: completed thumbs
      help/tree :: cronjob/hello :: applied
      help/wait :: thumbs :: completed thumbs
      help/wait :: job/pi :: applied
      help/worker :: app.jar :: filled index; javac -cp "$DIST/lib/*" -d app.jar Shout.java; \
      mkdir -p app.jar/META-INF/services; echo Shout >app.jar/META-INF/services/io.gleaner.worker.handler.WorkHandler
      help/worker :: thumbs :: filled thumbs
      """;

  private Prerequisites() {}

  /** Returns the shell commands to run before an example. */
  static String of(Example example) {
    return TABLE
        .lines()
        .map(row -> row.split(" :: ", 3))
        .filter(row -> example.where().endsWith(row[0]) && example.line().contains(row[1]))
        .map(row -> row[2])
        .findFirst()
        .orElse(":");
  }
}
