# The functions that archive-classes.sh shares with the build of the images.

# Prints the classes that only a run on RabbitMQ loads, from the jars in folder $1. There is no RabbitMQ to train with,
# but a jar has the names of its classes as plain text.
amqp_classes() {
  LC_ALL=C grep -aoh -e 'com/rabbitmq/\(client\|utility\)/[A-Za-z0-9$/]*\.class' -e 'io/gleaner/queue/amqp/[A-Za-z0-9$/]*\.class' \
    "$1"/amqp-client-*.jar "$1"/gleaner-core-[0-9]*.jar | sed -e 's/\.class$//' -e '/Micrometer\|OpenTelemetry\|recovery\|client\/[A-Za-z]*Rpc/d'
}

# class_list MAIN FOLDER LIB
# Prints the classes to archive for the main class MAIN, from the files classes.* that -XX:DumpLoadedClassList has written to FOLDER.
class_list() (
  # A name is followed by a number, which is valid for one process only.
  lists=$(grep -l "^$1\( \|\$\)" "$2"/classes.*) || exit
  # picocli is compiled for Java 5. If the list had a lambda for one of its interfaces, Java would archive neither that
  # interface nor the classes that implement it.
  # shellcheck disable=SC2086 # a list of files
  { sed -e '/^#/d' -e '/ source: /d' -e '/^@lambda-proxy.*picocli/d' -e '/^[^@]/s/ .*//' $lists; amqp_classes "$3"; } | LC_ALL=C sort -u
)

# create_aot_cache RECORDING CACHE JAR JAVA [FLAG...]
# Makes an AOT cache from a run with -XX:AOTMode=record. It fails unless the cache is safe to use in place of a class archive.
create_aot_cache() (
  recording=$1 cache=$2 jar=$3
  shift 3
  # Cached adapters are machine code, which crashes a processor that lacks instructions of this one (JDK-8388703).
  "$@" -Xlog:disable -XX:-AOTAdapterCaching -XX:AOTMode=create "-XX:AOTConfiguration=$recording" "-XX:AOTCache=$cache" -cp "$jar" || exit
  set -- "$@" -Xshare:on "-XX:SharedArchiveFile=$cache"
  # Early builds of Java 25 and 26 accept a cache for any class path, and would run old classes after an upgrade (JDK-8377932).
  "$@" -cp "$jar" -version && ! "$@" -cp / -version >/dev/null 2>&1
)
