# Lists the folders that may be the home of an image's user, for ImageHome.java. It needs only the shell.
# Each entry is a letter, a path and a NUL:
#
#   h   a home, to which the following entries belong
#   d   a hidden folder whose entries follow
#   l   any other readable file or folder
#   c   the content of the preceding file in hexadecimal digits, if it is small and hidden
#   x   a file or folder that cannot be read
#   u   the image's PYTHONUSERBASE
# shellcheck shell=sh

# Arguments: the image's HOME and its user, each of which may be empty.
list_homes() {
  _home=$1
  _points=' '
  while read -r _ _ _ _ _point _; do _points="$_points$_point "; done </proc/self/mountinfo
  # Apptainer records the variables of a Docker image in this file.
  _variables=/.singularity.d/env/10-docker2singularity.sh
  # shellcheck disable=SC1090
  if [ -z "$_home" ] && [ -r $_variables ]; then _home=$(unset HOME; . $_variables >/dev/null; echo "${HOME:-}"); fi
  case $2 in root | 0) _home=${_home:-/root} ;; esac
  if [ -z "$_home" ] && [ -n "$2" ] && [ -r /etc/passwd ] && ! is_mount_point /etc/passwd; then
    while IFS=: read -r _name _ _id _ _ _path _; do
      case $2 in "$_name" | "$_id") _home=$_path ;; esac
    done </etc/passwd
  fi
  if [ -n "$_home" ]; then
    set -- "${_home%/}"
  elif [ -n "$2" ] && [ -d "/home/$2" ]; then
    set -- "/home/$2"
  else
    set -- /home/* /root
  fi
  [ -z "${PYTHONUSERBASE:-}" ] || printf 'u%s\0' "$PYTHONUSERBASE"
  for _home; do
    case $_home in /?*) [ ! -d "$_home" ] || list_home "$_home" ;; esac
  done
}

is_mount_point() {
  case $_points in *" $1 "*) return 0 ;; esac
  return 1
}

is_readable() {
  [ -r "$1" ] && { [ ! -d "$1" ] || [ -x "$1" ]; }
}

# An image without head or od gets only links.
print_if_small() {
  [ -f "$1" ] && [ ! -L "$1" ] && [ ! -x "$1" ] || return 0
  _digits=$({ head -c 16384 <"$1" | od -An -v -tx1; } 2>/dev/null)
  if [ ${#_digits} -lt 40000 ] && { [ -n "$_digits" ] || [ ! -s "$1" ]; }; then printf 'c%s\0' "$_digits"; fi
}

count() {
  _count=$#
}

# Goes through the home $1 level by level. Every container repeats what is listed, so the number of entries is limited.
list_home() {
  _top=$1
  _left=300
  printf 'h%s\0' "$_top"
  is_readable "$_top" || { printf 'x%s\0' "$_top" && return; }
  while [ $# -gt 0 ]; do
    _parent=$1
    shift
    if [ "$_parent" != "$_top" ]; then
      count "$_parent"/* "$_parent"/.[!.]*
      if [ $_count -gt $_left ] || is_mount_point "$_parent"; then
        printf 'l%s\0' "$_parent"
        continue
      fi
      _left=$((_left - _count))
      printf 'd%s\0' "$_parent"
    fi
    for _entry in "$_parent"/* "$_parent"/.[!.]*; do
      [ -e "$_entry" ] || continue
      _type=l
      case ${_entry#"$_top"/} in
        */*/*/*/*) ;;
        .*) if [ -d "$_entry" ] && [ ! -L "$_entry" ]; then _type=d; fi ;;
      esac
      is_readable "$_entry" || _type=x
      if [ $_type = d ]; then set -- "$@" "$_entry"; else printf '%s%s\0' $_type "$_entry"; fi
      case $_type${_entry#"$_top"/} in l.*) print_if_small "$_entry" ;; esac
    done
  done
}
