#!/bin/sh
# Copies the worker program from the run's Redis into a folder. ProgramStore describes the key.
# Arguments: the server's host and port, the file with its password, the program's hash, the folder.
host=$1 port=$2 password=$3 hash=$4 folder=$5
trap 'exit 75' TERM

# When the server's pod is deleted, a request may get no answer at all, and redis-cli would wait for ever.
seconds=5
redis() {
  REDISCLI_AUTH=$(cat "$password") timeout "$seconds" redis-cli -h "$host" -p "$port" --raw "$@"
}

# The output of redis-cli ends with a newline of its own, which must not get into the archive.
pieces() {
  index=1
  while [ "$index" -lt "$1" ] && redis LINDEX gleaner-program "$index" >"$folder/.piece" && head -c -1 "$folder/.piece"; do
    index=$((index + 1))
  done
  rm -f "$folder/.piece"
}

fetch() {
  answer=$(redis LINDEX gleaner-program 0 2>&1) || answer=${answer:-the server does not answer}
  [ "$answer" = "$hash" ] || return
  length=$(redis LLEN gleaner-program) || return
  mkdir -p "$folder" && answer=$(pieces "$length" | tar -xzmf - -C "$folder" 2>&1) && return
  # The server may only be slow, because many pods fetch at once.
  [ "$seconds" -ge 60 ] || seconds=$((seconds * 2))
  return 1
}

deadline=$(($(date +%s) + 600))
# The loop runs in the background, because a shell delays a trap until its foreground command has ended.
until fetch; do
  if [ "$(date +%s)" -ge "$deadline" ]; then
    echo "Gleaner's program could not be fetched from $host for 10 minutes: ${answer:-it is not there}" >&2
    exit 1
  fi
  sleep 1
done &
wait $!
