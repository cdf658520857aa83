#!/bin/bash
# Starts workers on ten nodes for eight hours. Run `sbatch slurm.sh` in the folder where bokisim is installed.
#SBATCH --job-name=bokisim
#SBATCH --array=1-10
#SBATCH --cpus-per-task=16
#SBATCH --time=08:00:00
#SBATCH --signal=B:TERM@30
set -euo pipefail
# This file must be readable only by you. It has one line:
# export BOKISIM_QUEUE=redis://:password@queue.lab:6379
source ~/.bokisim-queue
exec node_modules/.bin/bokisim work --jobs "$SLURM_CPUS_PER_TASK"
