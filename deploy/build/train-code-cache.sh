#!/bin/bash
# Runs a temporary offline cluster with pods, and keeps the V8 code cache of its process beside the bundle. The next
# build of the nodes starts from that cache. This is shell because it only runs commands.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
cache=dist/coxswain/single-node.cache
# Each build of the commands removes it.
[ ! -e $cache ] || exit 0

work=$(mktemp -d /var/tmp/coxswain-training.XXXXXX)
export XDG_STATE_HOME=$work KUBECONFIG=$work/kubeconfig COXSWAIN_CLUSTER=training
coxswain() { node dist/coxswain/start.cjs "$@"; }
finish() {
  # A cluster that failed to start has deleted itself.
  coxswain delete --force &> /dev/null || true
  rm -rf "$work"
}
trap finish EXIT

run_pods() {
  coxswain kubectl apply --filename=deploy/demo/nginx-deployment.yaml
  coxswain kubectl expose deployment nginx-deployment --name=nginx
  coxswain kubectl rollout status deployment/nginx-deployment --timeout=1m
  coxswain kubectl exec deployment/nginx-deployment -- wget -q -O- http://nginx/
  coxswain kubectl logs --selector=app=nginx
  coxswain kubectl delete deployment nginx-deployment --cascade=foreground
}

echo 'Training the code cache on a cluster with pods.'
COXSWAIN_TRAINED_CACHES=/var/tmp coxswain create training --driver=namespaces --quick --workers=0 --offline > /dev/null
run_pods > /dev/null
coxswain shell m-k8s -- systemctl stop single-node
coxswain shell m-k8s -- cat /var/tmp/single-node.cache > "$work/trained"
mv "$work/trained" $cache
