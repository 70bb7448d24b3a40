# The scripts of the manifests and of compose work only with images of their own release.
# Both folders have this file, so that each can be copied without the other. A test keeps the two equal.
# shellcheck shell=sh

# Exits with 2 if the Gleaner in this container is of another release. $1 says how to upgrade its image.
gleaner_require_release() {
  gleaner_needed='gleaner 0.8.0'
  gleaner_found=$(cat /opt/gleaner/version 2>/dev/null) || gleaner_found='an earlier release'
  if [ "$gleaner_found" != "$gleaner_needed" ]; then
    echo "gleaner: the image has $gleaner_found, but these scripts need $gleaner_needed. Upgrade both to the same release. $1" >&2
    exit 2
  fi
}
