# shellcheck shell=sh
# Changes the mounts of a new mount namespace, and then becomes a worker's program.
# $1 the path of mount, $2 the working folder; then steps, each "bind FROM TO" or "read-only PATH"; then "--" and the program.
# Variables begin with gleaner_: the program would get our value of one that is in its environment.
gleaner_mount=$1 gleaner_folder=$2
shift 2

while [ "$1" != -- ]; do
  case $1 in
    bind) "$gleaner_mount" -n --rbind "$2" "$3" || exit; shift 3 ;;
    read-only) "$gleaner_mount" -n -o remount,bind,ro "$2" || exit; shift 2 ;;
  esac
done
shift

# The current folder still belongs to the mount that the new ones may have covered.
cd "$gleaner_folder" || exit
exec "$@"
