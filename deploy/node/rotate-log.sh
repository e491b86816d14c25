# shellcheck shell=bash
# Rotates the log of a node's service. Sourced by supervise.sh and for the containerd of the node image.

# pkg/cluster/host/own-log.ts has the same limit for the processes on the host.
log_bytes_max=$((10 * 1024 * 1024))

# rotate_log LOG: when LOG is too large, moves its end to LOG.1 and empties it. The standard output must be the
# descriptor with which the service appends to LOG.
#
# The service keeps writing to the file, so a failure here cannot block it. Lines written during the copy are lost.
rotate_log() {
  local offset output=/proc/$BASHPID/fd/1
  # The offset is the size after the last write. Unlike "stat", reading it starts no process.
  read -r _ offset < "/proc/$BASHPID/fdinfo/1"
  [ "$offset" -gt $log_bytes_max ] || return 0
  tail -c $log_bytes_max "$output" > "$1.1" || true
  : > "$output"
  echo "earlier lines are in $1.1"
}

# keep_log_rotated LOG: does so until this script exits. Run it in the background.
keep_log_rotated() {
  local idle
  # A read from an idle pipe sleeps without starting a process.
  exec {idle}<> <(:)
  while [ -d /proc/$$ ]; do
    rotate_log "$1"
    read -r -t 5 -u "$idle" || true
  done
}
