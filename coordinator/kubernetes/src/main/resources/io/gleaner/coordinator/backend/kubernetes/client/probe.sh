#!/bin/sh
# Reports what Gleaner must know about the image in which it runs, as NAME=VALUE lines.
# Arguments: the file for the report, and the name of a user to look up (may be empty).
exec >"$1"

if [ -e /opt/gleaner/lib/gleaner-worker.jar ]; then
  echo worker=yes
  echo "version=$(cat /opt/gleaner/version 2>/dev/null)"
else
  echo "libc=$(getconf GNU_LIBC_VERSION 2>/dev/null)"
fi
for loader in /lib*/ld-linux*.so* /lib/*/ld-linux*.so*; do
  [ ! -e "$loader" ] || { echo glibc=yes; break; }
done
missing=
for program in grep ln mkdir sed sleep tr uname; do
  command -v "$program" >/dev/null || missing="$missing $program"
done
echo "missing=$missing"
echo "java=$(java -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')"
if [ -n "$2" ]; then
  while IFS=: read -r name _ user group _; do
    [ "$name" != "$2" ] || printf 'user=%s\ngroup=%s\n' "$user" "$group"
  done </etc/passwd
fi
echo "machine=$(uname -m)"
