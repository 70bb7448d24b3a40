#!/bin/bash
# Slurm runs this before each task of an item's step (see srun.sh), and applies the printed lines to the task's
# environment, in which it has listed all GPUs of the allocation.
cpus=${GLEANER_TASK_CPUS:-$((${GLEANER_STEP_CPUS:-1} / ${SLURM_NTASKS:-1}))}
echo "export SLURM_CPUS_PER_TASK=$((cpus > 0 ? cpus : 1))"
printf %s "${GLEANER_STEP_GPUS:-}"
