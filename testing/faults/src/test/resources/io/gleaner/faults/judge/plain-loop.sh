# Defines run as a plain loop without Gleaner. It runs the command of each item under strace, which writes to the folder TRACES.
# It knows only the options and placeholders that the projects use, and does not quote items.
# shellcheck shell=bash

run() {
  local items=() columns=() variables=() words=() folder=. output='' item word
  while [[ $1 != -- ]]; do
    case $1 in
      -a) mapfile -t items <"$2" ;;
      --csv) { IFS=, read -ra columns && mapfile -t items; } <"$2" ;;
      --env) variables+=("$2") ;;
      --output) output=$2 ;;
      --when-newer) ;;
      --workdir) folder=$2 ;;
      *) echo "The plain loop does not know $1." >&2 && return 1 ;;
    esac
    shift 2
  done
  shift
  while (($#)) && [[ $1 != ::: ]]; do
    words+=("$1")
    shift
  done
  (($# == 0)) || items=("${@:2}")
  [[ ${words[*]} == *'{'*'}'* ]] || words+=('{}')
  ((${#words[@]} > 1)) || words=(bash -c "${words[0]}")

  for item in "${items[@]}"; do
    local command=()
    for word in "${words[@]}"; do command+=("$(expand "$word")"); done
    [[ -z $output ]] || mkdir -p "$(dirname "$(expand "$output")")"
    (cd "$(expand "$folder")" &&
      strace -ff -y -z -qq -e trace='/^open' -o "$TRACES/trace" env "${variables[@]}" "${command[@]}") || return
  done
}

# Prints $1 with its placeholders replaced for the current item.
expand() {
  local text=${1//'{output}'/$output} base=${item##*/} cells i
  IFS=, read -ra cells <<<"$item"
  for i in "${!columns[@]}"; do text=${text//"{${columns[i]}}"/${cells[i]}}; done
  text=${text//'{/.}'/${base%.*}}
  text=${text//'{/}'/$base}
  text=${text//'{.}'/${item%.*}}
  printf %s "${text//'{}'/$item}"
}
