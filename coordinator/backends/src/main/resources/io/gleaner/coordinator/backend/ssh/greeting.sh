# The first script of each connection, which says what machine the login has reached. /bin/sh reads it and the later scripts from the
# SSH connection, and HostShell.java is at the other end.
#
# The scripts send lines that begin with $_mark. On standard error, $_step_mark tells that the lines before it explain no later failure.
# Variables begin with an underscore: one that the user has exported under the same name would reach the commands with our value.
# shellcheck shell=sh disable=SC2154

say() {
  printf '\n%s %s\n' "$_mark" "$*" >&3
}

# Sends the two parts of HostIdentity.java. A part is empty if this host cannot tell it.
greet() {
  exec 3>&1
  echo "$_step_mark" >&2
  _user=$(id -u) _machine='' _boot=''
  {
    read -r _machine </etc/machine-id
    read -r _boot </proc/sys/kernel/random/boot_id
  } 2>/dev/null
  # Copies of one image may differ only in the address at which sshd was reached.
  say "${SSH_CONNECTION:+$_user $(uname -n) $_machine ${SSH_CONNECTION#* * }}"
  # Containers share the kernel's boot, but not its processes.
  _processes=$(readlink /proc/self/ns/pid 2>/dev/null) || _boot=
  say "${_boot:+$_user $_boot $_processes}"
}
