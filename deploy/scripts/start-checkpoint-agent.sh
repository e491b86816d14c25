# shellcheck shell=sh
# Usage: start-checkpoint-agent.sh LOG EXIT_FILE AGENT_ARGUMENT...
#
# Starts a node's checkpoint agent in its own session, and creates EXIT_FILE when the agent has exited.
log=$1 exit_file=$2
shift 2
cd / || exit
rm -f "$exit_file"
# The lock keeps a second agent from starting beside that of a command that was killed.
setsid --fork sh -c '"$@"; touch "$0"' "$exit_file" \
  flock /run/checkpoint-agent.lock coxswain internal checkpoint-agent "$@" < /dev/null > "$log" 2>&1
