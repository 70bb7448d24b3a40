#!/bin/bash
# Runs a program of programs.sh in a plain loop and then under Gleaner, and compares what they print and the files that they leave.
# It prints "equal", "named" if Gleaner has named the cause of a difference that the program allows, or else the difference.
#
#   compare.sh FOLDER PROGRAM command|python PLACE [ENGINE IMAGE]
# shellcheck disable=SC2016,SC2317
set -eu
tools=$(dirname "$0")
top=$(mktemp -d -p "$1")
program=$2 caller=$3 place=$4 engine=${5:-} image=${6:-}
root=$top/files
trap 'rm -rf "$top"' EXIT

# The engines keep their settings, and Gleaner its cache, where they were.
export XDG_CONFIG_HOME=$HOME/.config XDG_DATA_HOME=$HOME/.local/share XDG_CACHE_HOME=$1/cache XDG_STATE_HOME=$top/state
export HOME=$root/home TMPDIR=$root/tmp PYTHONDONTWRITEBYTECODE=1 LC_ALL=C.UTF-8
mkdir -p "$root"/{project,other,home,tmp}
cd "$root/project"
/usr/bin/python3 -m venv --without-pip ../env
site=$(echo "$root"/env/lib/python*/site-packages)
cp -r "$tools/python/cloudpickle" "$site"
export PATH=$root/env/bin:$tools/bin:$PATH
seq 2 >a
seq 3 >b

items=(a b) cause='' only_as_command=''
work() { printf '%s\n' '#!/bin/sh' "$@" >work && chmod +x work; }
in_python() {
  { echo 'def work(item):' && printf '    %s\n' "$@"; } >"$top/function"
}
in_python 'return subprocess.run(["./work", item], check=True, stdout=subprocess.PIPE, text=True).stdout'
differs() { [[ " $1 " != *" $place "* ]] || cause=$2; }
directly() { ./work "$1"; }
# shellcheck source=/dev/null
. "$tools/programs.sh"
"program_$program"
[[ $caller == command || -z $only_as_command ]] || { echo skipped && exit; }

as_command() {
  local options=() entry
  case $place in
    slurm) options=(--on slurm) ;;
    container) options=(--container "$image" --container-engine "$engine") ;;
    ssh | software)
      options=(--ssh 1/login2)
      for entry in *; do options+=(--send "$entry"); done
      [[ $place == ssh ]] || options+=(--software ../env)
      ;;
  esac
  gleaner run -k -p 1 --max-attempts 1 "${options[@]}" -- ./work {} ::: "${items[@]}"
}

as_python() {
  { echo 'import os, shutil, subprocess; from pathlib import Path; import call' && cat "$top/function" && echo 'call.main(work)'; } >"$top/main.py"
  cp "$tools/call.py" "$top"
  PYTHONPATH=$tools/python python3 "$top/main.py" "$place" "$engine" "$image" "${items[@]}"
}

in_a_loop() {
  local item
  for item in "${items[@]}"; do directly "$item"; done
}

# Describes what a run prints, and the files that exist afterwards.
observe() {
  local code=0
  "$1" </dev/null 2>"$top/$1.err" || code=$?
  echo "exit code $code"
  cd "$root"
  # Podman keeps a lock in the home folder, and Python in a container compiles its modules.
  find project other home -type f ! -name cni.lock ! -name '*.pyc' -print0 | sort -z | xargs -0 cksum
}

cp -a "$root" "$top/pristine"
(observe in_a_loop) >"$top/expected"
grep -qx 'exit code 0' "$top/expected" || { cat "$top/expected" "$top/in_a_loop.err" && exit; }
rm -rf "$root" && cp -a "$top/pristine" "$root" && cd "$root/project"
(observe "as_$caller") >"$top/actual"

said=$top/as_$caller.err
# A run that succeeds must name the cause itself. One that fails may also quote the program's error.
if grep -qx 'exit code 0' "$top/actual"; then cause=${cause:+"^gleaner.*($cause)"}; fi
if cmp -s "$top/expected" "$top/actual"; then
  echo equal
elif [[ -n $cause ]] && grep -qE "$cause" "$said"; then
  echo named
else
  diff "$top/expected" "$top/actual" || true
  cat "$said"
fi
