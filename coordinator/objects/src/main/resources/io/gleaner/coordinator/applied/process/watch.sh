# Runs one program of a worker and writes down how it ended, whether or not a coordinator is there to see it.
# $1 the worker's folder, $2 how often the program was started before; then the program and its arguments
# Writes, each whole or not at all: $2.claim (pid and start token of this shell), $2.started (pid of the program), $2.exit.
# Variables begin with gleaner_: the program would get our value of one that is in its environment.
gleaner_folder=$1 gleaner_run=$2
shift 2

# Nothing that is sent to the whole group may keep this shell from writing the end.
trap : HUP INT TERM

gleaner_token=-
if [ -r /proc/self/stat ]; then
  # Behind the last parenthesis, since a name may hold anything: the 22nd field is the start time.
  gleaner_token=$(sed 's/.*) //' /proc/$$/stat | cut -d ' ' -f 20)
fi

# A link can be made once: of two shells that were started for the same run, one runs the program.
printf '%s %s\n' "$$" "$gleaner_token" > "$gleaner_folder/$gleaner_run.claim.$$" &&
  ln "$gleaner_folder/$gleaner_run.claim.$$" "$gleaner_folder/$gleaner_run.claim" 2>/dev/null; gleaner_claimed=$?
rm -f "$gleaner_folder/$gleaner_run.claim.$$"
[ "$gleaner_claimed" = 0 ] || exit 0

/bin/sh -c 'printf "%s\n" "$$" > "$0/$1.started.new"; mv "$0/$1.started.new" "$0/$1.started"; shift; exec "$@"' \
  "$gleaner_folder" "$gleaner_run" "$@" 2>&1
gleaner_code=$?
printf '%s\n' "$gleaner_code" > "$gleaner_folder/$gleaner_run.exit.new"
mv "$gleaner_folder/$gleaner_run.exit.new" "$gleaner_folder/$gleaner_run.exit"
