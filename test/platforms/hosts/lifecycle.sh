#!/bin/bash
# Usage: lifecycle.sh [CREATE-FLAG...]
#
# Creates a cluster, requests nginx on localhost, stops and starts the cluster, and deletes it. Runs on simulated
# hosts and in the workflow.
set -euo pipefail
trap 'coxswain delete > /dev/null 2>&1' EXIT
request() { curl -fsS --retry 60 --retry-all-errors --retry-delay 2 http://127.0.0.1:8888 2> /dev/null | grep '<title>'; }
coxswain create --offline "$@"
coxswain kubectl create deployment web --image=nginx
coxswain kubectl expose deployment web --port=8888 --target-port=80 --type=LoadBalancer
coxswain kubectl rollout status deployment web --timeout=5m
request
coxswain stop
coxswain start
request
coxswain delete
left=$(find "$XDG_STATE_HOME" -mindepth 3)
[ -z "$left" ] || { echo "error: delete left $left"; exit 1; }
