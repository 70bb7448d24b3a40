# Makes a virtual environment on a host from the packages that were sent. VirtualEnvironmentShipment.java appends a call.
# shellcheck shell=sh

# Prints the path of a Python of the minor version $1, or nothing if the host has none.
find_python() {
  for _python in "python$1" python3 python "/usr/bin/python$1" "$HOME/.local/bin/python$1"; do
    "$_python" -I -S -c '
import os, sys
if "%d.%d" % sys.version_info[:2] != sys.argv[1]:
    sys.exit(1)
print(os.path.realpath(sys.executable))' "$1" 2>/dev/null && break
  done
  return 0
}

# Adds the Python $1 to the current folder. Further arguments are options of venv.
finish() {
  _python=$1
  shift
  "$_python" -I -m venv --without-pip "$@" . || return
  "$_python" -I -S - <<'PYTHON'
import os, pathlib, re, shutil, sys

# The environments that this one extends, and a lib64 that the host's Python may not search.
packages = "python%d.%d/site-packages" % sys.version_info[:2]
layers = sorted(pathlib.Path().glob("extended/*"), key=lambda layer: int(layer.name))
folders = [layer / lib / packages for layer in layers for lib in ("lib64", "lib")]
if not os.path.islink("lib64"):
    folders.insert(0, pathlib.Path("lib64", packages))
added = [os.path.abspath(folder) for folder in folders if folder.is_dir()]
if added:
    lines = ["import site; site.addsitedir(%a)\n" % folder for folder in added]
    pathlib.Path("lib", packages, "_gleaner_folders.pth").write_text("".join(lines))
for program in [program for layer in layers for program in layer.glob("bin/*")]:
    if program.is_file() and not os.path.lexists("bin/" + program.name):
        shutil.copy(program, "bin")

# Scripts name the original interpreter in their first line, or in the second if its path is long or has spaces.
start = re.compile(rb"""#!(/\S*/bin/python[\d.]*|/bin/sh\n'''exec' .*python.*\n' ''')( -\w+)?\n""")
for script in pathlib.Path("bin").iterdir():
    if script.is_file() and not script.is_symlink():
        content = script.read_bytes()
        found = start.match(content)
        if found:
            script.write_bytes(b"#!/usr/bin/env python3\n" + content[found.end():])
PYTHON
}
