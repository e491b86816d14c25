#!/bin/bash
# Usage: lifecycle.sh [CREATE-FLAG...]
#
# Creates a cluster, requests nginx on localhost, stops and starts the cluster, and deletes it. Runs on simulated
# hosts and in the workflow. With USER_ID, a pod also writes a file as that user, which "delete" must remove.
set -euo pipefail
trap 'coxswain delete > /dev/null 2>&1' EXIT
request() { curl -fsS --retry 60 --retry-all-errors --retry-delay 2 http://127.0.0.1:8888 2> /dev/null | grep '<title>'; }
coxswain create --offline "$@"
coxswain kubectl create deployment web --image=nginx
coxswain kubectl expose deployment web --port=8888 --target-port=80 --type=LoadBalancer
coxswain kubectl rollout status deployment web --timeout=5m
request
if [ -n "${USER_ID:-}" ]; then
  coxswain kubectl apply -f - << END
{ apiVersion: v1, kind: Pod, metadata: { name: writer }, spec: { restartPolicy: Never,
  securityContext: { runAsUser: $USER_ID }, volumes: [{ name: data, emptyDir: {} }],
  containers: [{ name: writer, image: busybox, volumeMounts: [{ name: data, mountPath: /data }],
    command: [sh, -c, 'mkdir -m 700 /data/private && touch /data/private/file && exec sleep 1000'],
    readinessProbe: { periodSeconds: 1, timeoutSeconds: 30, exec: { command: [test, -e, /data/private/file] } } }],
  terminationGracePeriodSeconds: 1 } }
END
  coxswain kubectl wait pod/writer --for=condition=Ready --timeout=5m
  # Shows that the file belongs to a subordinate ID.
  { find "$XDG_STATE_HOME" -name private ! -user "$(id -u)" 2> /dev/null || true; } | grep private
fi
coxswain stop
coxswain start
request
coxswain delete
left=$(find "$XDG_STATE_HOME" -mindepth 3)
[ -z "$left" ] || { echo "error: delete left $left"; exit 1; }
