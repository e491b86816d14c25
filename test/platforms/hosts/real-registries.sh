#!/bin/bash
# Usage: real-registries.sh [CREATE-FLAG...]
#
# Creates a cluster with outbound access, and runs images from public registries. Only the workflow runs this script,
# because no other test may use the internet.
set -euo pipefail
trap 'coxswain kubectl get events || true; coxswain delete > /dev/null 2>&1' EXIT
kubectl() { coxswain kubectl "$@"; }
coxswain create --quick "$@"
kubectl run nginx --image=nginx:1.28
kubectl run postgres --image=postgres:17 --env=POSTGRES_PASSWORD=example
kubectl run podinfo --image=ghcr.io/stefanprodan/podinfo:6.7.1
kubectl run pause --image=registry.k8s.io/pause:3.9
kubectl wait pods --all --for=condition=Ready --timeout=5m

# The built-in nginx has neither the entry point nor curl. curl also needs the pod's DNS and outbound access.
kubectl exec nginx -- test -x /docker-entrypoint.sh
kubectl exec nginx -- curl -sS --retry 3 -o /dev/null https://ghcr.io/v2/
# The entry point must have switched users.
kubectl exec postgres -- timeout 120 sh -c 'until pg_isready -h 127.0.0.1; do sleep 1; done'

# Docker Hub denies access to a repository that does not exist. The cluster's own registry would say "not found".
kubectl run denied --image=coxswain-no-such-repository:1
waiting='{.status.containerStatuses[0].state.waiting'
kubectl wait pod/denied --for="jsonpath=$waiting.reason}=ImagePullBackOff" --timeout=3m
kubectl get pod denied -o "jsonpath=$waiting.message}" | grep -E 'pull access denied|401 Unauthorized'
