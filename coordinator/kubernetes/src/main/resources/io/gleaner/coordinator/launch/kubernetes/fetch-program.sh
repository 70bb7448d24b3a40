#!/bin/sh
# Copies the worker program from the run's Redis into a folder. ProgramStore describes the key.
# Arguments: the server's host and port, the file with its password, the program's hash, the folder.
host=$1 port=$2 password=$3 hash=$4 folder=$5
trap 'exit 75' TERM

redis() {
  REDISCLI_AUTH=$(cat "$password") redis-cli -h "$host" -p "$port" --raw "$@"
}

# The output of redis-cli ends with a newline of its own, which must not get into the archive.
pieces() {
  index=1
  while [ "$index" -lt "$1" ]; do
    redis LINDEX gleaner-program "$index" | head -c -1
    index=$((index + 1))
  done
}

fetch() {
  answer=$(redis LINDEX gleaner-program 0 2>&1)
  [ "$answer" = "$hash" ] || return
  length=$(redis LLEN gleaner-program) || return
  mkdir -p "$folder" && answer=$(pieces "$length" | tar -xzmf - -C "$folder" 2>&1)
}

deadline=$(($(date +%s) + 600))
until fetch; do
  if [ "$(date +%s)" -ge "$deadline" ]; then
    echo "Gleaner's program could not be fetched from $host for 10 minutes: ${answer:-it is not there}" >&2
    exit 1
  fi
  sleep 1
done
