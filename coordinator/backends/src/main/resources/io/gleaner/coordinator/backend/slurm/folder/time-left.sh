#!/bin/bash
# Prints the seconds that the worker of this Slurm job has left, and fails if Slurm does not say. The script is in the
# folder that allocation.sh describes.
margin=0
[[ ! -f ${0%/*}/margin ]] || margin=$(<"${0%/*}/margin")

# The clock is read first, so that a suspension of this script cannot make the end seem nearer.
now=$(date +%s)
# The id of an array's last task selects the whole array.
while read -r id left end; do
  [[ $id == "$SLURM_JOB_ID" ]] || continue
  [[ $left != UNLIMITED ]] || left=365-00:00:00
  [[ $left =~ ^(([0-9]+)-)?(([0-9]+):)?([0-9]+):([0-9]+)$ ]] || exit 1
  hours=$((10#0${BASH_REMATCH[2]} * 24 + 10#0${BASH_REMATCH[4]}))
  seconds=$((hours * 3600 + 10#${BASH_REMATCH[5]} * 60 + 10#${BASH_REMATCH[6]}))
  # Slurm derives that from the limit in whole minutes, but enforces the end time, which can be earlier.
  [[ ! $end =~ ^[0-9]+$ ]] || seconds=$((end - now < seconds ? end - now : seconds))
  echo $((seconds > margin ? seconds - margin : 1))
  exit 0
done < <(SLURM_TIME_FORMAT=%s timeout 20 squeue --noheader --jobs="$SLURM_JOB_ID" --format='%A %L %e' 2>/dev/null)
exit 1
