#!/bin/sh
# Usage: haproxy.sh DIR [CONTROLLER...]
#
# The entry point of the ingress image. Runs the command CONTROLLER, and HAProxy once the controller has written
# DIR/current/haproxy.cfg. DIR/master.sock accepts "reload". Each is restarted on its own when it exits, so the pod
# stays ready. On SIGTERM, HAProxy serves for another DRAIN_SECONDS while the pod's endpoint is removed, and then
# finishes its open requests.
#
# This is shell because it must outlive the controller, which is the Node.js process.
dir=$1 proxy=; shift
(umask 077; mkdir -p "$dir")
stop() {
  [ -n "$proxy" ] || exit 0
  sleep "${DRAIN_SECONDS:-3}" & wait $!
  # The signal is repeated, because HAProxy misses it during a reload.
  while kill -USR1 "$proxy" 2>/dev/null; do sleep 0.2; done
  exit 0
}
trap stop TERM
if [ $# -gt 0 ]; then (while :; do "$@"; sleep 1; done) & fi
until [ -e "$dir/current/haproxy.cfg" ]; do sleep 0.1 & wait $!; done
while :; do
  haproxy -W -S "$dir/master.sock,mode,600" -f "$dir/current/haproxy.cfg" & proxy=$!
  wait $proxy
  # Unless it was killed, it rejected its configuration and would do so again immediately.
  [ $? -gt 128 ] || sleep 1
done
