# The ordinary programs of PlacesE2E. Each function prepares one in the empty folder $root/project, beside which are other, home, tmp and env.
#
#   work LINE...            writes the program, which takes one item
#   in_python LINE...       gives the body of the function that does the same, which otherwise starts the program
#   items=(...)             sets its items, which are otherwise the files a and b
#   differs PLACES PATTERN  lets it behave differently in these places, if the run's messages then match the pattern
#
# The places are local, slurm, ssh, software (over SSH) and container. Everywhere else it must behave as it does without Gleaner.
# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2088,SC2317

# Gleaner cannot see the files of a program that a Python function starts. That call must fail with the program's own error.
needs_our_files() {
  differs 'ssh software' "does not share$([[ $caller == command ]] || echo '|No such file')"
}

program_counts_lines() {
  work 'wc -l <"$1"'
}

program_has_awkward_names() {
  items=("it's \$(a) b" 'Zoë *')
  for item in "${items[@]}"; do echo "$item" >"$item"; done
  work 'cat "$1"'
}

program_reads_linked_data() {
  mkdir ../other/s1 && touch ../other/s1/{1,2}.csv && ln -s "$root/other" data
  items=(s1)
  work 'top=data n=0' 'for file in "$top/$1"/*.csv; do [ -f "$file" ] && n=$((n + 1)); done' 'echo $n'
}

program_gets_a_folder_elsewhere() {
  mkdir ../other/s1 && touch ../other/s1/{1,2}.csv
  items=("$root/other/s1")
  work 'ls "$1"'
  needs_our_files
}

program_gets_a_folder_with_a_link() {
  mkdir s1 && echo reads >../other/reads && ln -s "$root/other/reads" s1/reads
  items=(s1)
  work 'cat "$1"/* 2>/dev/null || true'
}

program_gets_a_link() {
  echo target >../other/file && ln -s ../other/file link
  items=(link)
  work 'cat "$1"'
}

program_names_a_reference_elsewhere() {
  echo genome >../other/reference
  work "cat $root/other/reference \"\$1\""
  needs_our_files
}

program_reads_settings_in_the_home() {
  echo 'LEVEL=9' >../home/.toolrc
  work 'LEVEL=1' '[ ! -f ~/.toolrc ] || . ~/.toolrc' 'echo $LEVEL'
  differs 'ssh software container' 'does not share|HOME'
  in_python 'settings = Path.home() / ".toolrc"' 'return (settings.read_text()[6] if settings.exists() else "1") + "\n"'
}

program_writes_to_the_home() {
  # The host's home outlasts this trial.
  local name=results-${top##*.}
  mkdir "../home/$name"
  work "cp \"\$1\" ~/$name"
  differs 'ssh software container' 'does not share|HOME'
  in_python "shutil.copy(item, Path.home() / '$name')" 'return ""'
}

program_uses_a_temporary_file() {
  work 'file=$(mktemp)' 'sort -r "$1" >"$file" && cat "$file" && rm "$file"'
}

program_reads_what_was_staged_in_tmpdir() {
  echo staged >../tmp/index
  work 'cat "${TMPDIR:-/tmp}/index"'
  differs container "TMPDIR$([[ $caller == command ]] || echo '|/tmp/index')"
  needs_our_files
}

program_writes_a_second_output() {
  work 'sort -r "$1" >"$1.sorted"' 'wc -l <"$1" | tee "$1.stats"'
  differs 'ssh software' 'not be brought back'
}

program_writes_to_a_folder_of_results() {
  work 'mkdir -p results/deep && cp "$1" results/deep'
  differs 'ssh software' 'not be brought back'
}

program_writes_beside_the_project() {
  work 'mkdir -p ../other && cp "$1" ../other/'
  differs 'ssh software' 'not be brought back'
}

program_edits_in_place() {
  work 'sed -i s/1/one/ "$1"'
  differs 'ssh software' 'not be brought back'
}

program_includes_a_shell_library() {
  mkdir lib && echo 'shout() { tr a-z A-Z; }' >lib/common.sh
  work '. "$(dirname "$0")/lib/common.sh"' 'echo "$1" | shout'
}

program_reads_a_variable() {
  export THRESHOLD=0.01
  work 'echo "$1 ${THRESHOLD:-0.05}"'
  differs 'ssh software container' THRESHOLD
  in_python 'return str(item) + " " + os.environ.get("THRESHOLD", "0.05") + "\n"'
}

program_calls_a_tool_of_the_environment() {
  printf '#!/bin/sh\necho "tool $1"\n' >../env/bin/tool && chmod +x ../env/bin/tool
  work 'tool "$1"'
  differs 'ssh container' 'tool: .*not found'
}

program_imports_a_library() {
  echo 'FACTOR = 2' >"$site/scoring.py"
  imports scoring
}

program_imports_a_library_from_lib64() {
  local compiled=${site/\/lib\//\/lib64\/}
  rm -f ../env/lib64 && mkdir -p "$compiled" && echo 'FACTOR = 3' >"$compiled/compiled.py"
  # Debian's Python does not look there by itself.
  echo "../../../${compiled#"$root/env/"}" >"$site/platform.pth"
  imports compiled
}

program_imports_an_editable_package() {
  mkdir -p src/study "$site/study-1.0.dist-info" && echo 'FACTOR = 7' >src/study/__init__.py
  echo "$PWD/src" >"$site/study.pth"
  echo "{\"url\": \"file://$PWD\", \"dir_info\": {\"editable\": true}}" >"$site/study-1.0.dist-info/direct_url.json"
  imports study
}

imports() {
  work "python3 -Bc 'import $1; print($1.FACTOR)'"
  differs 'ssh container' '[Nn]o module|python3: .*not found'
  in_python "import $1" "return f'{$1.FACTOR}\\n'"
}

program_is_an_array_script() {
  items=(1 2)
  work '#SBATCH --array=1-2' 'echo $(sed -n "${SLURM_ARRAY_TASK_ID}p" b)'
  directly() { SLURM_ARRAY_TASK_ID=$1 ./work "$1"; }
  # A function that starts the script hides it from Gleaner.
  only_as_command=yes
}

program_names_its_scratch_after_the_job() {
  work '#SBATCH --time=1' 'scratch=scratch/$SLURM_JOB_ID' 'mkdir -p $scratch && cp "$1" $scratch && ls $scratch'
  directly() { SLURM_JOB_ID=$1 ./work "$1"; }
  differs 'local slurm ssh software container' SLURM_JOB_ID
  only_as_command=yes
}
