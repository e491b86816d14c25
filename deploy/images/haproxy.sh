#!/bin/sh
# haproxy.sh DIR [CONTROLLER...]   Runs HAProxy by DIR/current/haproxy.cfg, from the moment when the controller has put it there, and the command CONTROLLER
# beside it. DIR/master.sock takes "reload". Whichever of them dies is started again at once and by itself: the container, and with it the pod's readiness,
# outlives both. SIGTERM: serves for DRAIN_SECONDS more, until everybody knows that this pod is going, then finishes what is under way.
dir=$1 proxy=; shift
(umask 077; mkdir -p "$dir")
stop() {
  [ -n "$proxy" ] || exit 0
  sleep "${DRAIN_SECONDS:-3}" & wait $!
  # More than once: a proxy that is just reloading does not hear it.
  while kill -USR1 "$proxy" 2>/dev/null; do sleep 0.2; done
  exit 0
}
trap stop TERM
if [ $# -gt 0 ]; then (while :; do "$@"; sleep 1; done) & fi
until [ -e "$dir/current/haproxy.cfg" ]; do sleep 0.1 & wait $!; done
while :; do
  haproxy -W -S "$dir/master.sock,mode,600" -f "$dir/current/haproxy.cfg" & proxy=$!
  wait $proxy
  # It was killed, or it refused its configuration and would do so again.
  [ $? -gt 128 ] || sleep 1
done
