#!/bin/bash
# Usage: kind.sh
#
# Runs a kind user's commands on a simulated host where kind gets the docker driver, and upgrades that cluster.
set -euo pipefail
trap 'coxswain delete --all > /dev/null 2>&1' EXIT
cd "$HOME"
kubectl() { coxswain kubectl --context=kind-shop "$@"; }
expect() { [ "$1" = "$2" ] || { echo "error: line ${BASH_LINENO[0]}: expected \"$2\", got \"$1\""; exit 1; }; }
request() { curl -fsS --retry 60 --retry-all-errors --retry-delay 2 http://127.0.0.1:8890 2> /dev/null; }

# An image that only the engine has.
mkdir -p image/www; echo 'made here' > image/www/index.html
dpkg-deb --fsys-tarfile "$XDG_CACHE_HOME"/coxswain/images/debs/trixie/busybox-static*.deb | tar -x -C image
tar -C image -c . | "$(command -v docker || command -v podman)" import - example.test/shop:1

coxswain kind --install "$HOME/bin"
kind create cluster --name shop --config - << EOF
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes: [{role: control-plane, extraPortMappings: [{containerPort: 30080, hostPort: 8890}]}]
EOF
expect "$(kind get clusters) $(kubectl get nodes -o name)" 'shop node/shop-control-plane'
coxswain list | grep -w docker
kind load docker-image example.test/shop:1 --name shop
kubectl create deployment shop --image=example.test/shop:1 -- /usr/bin/busybox httpd -f -h /www
kubectl create service nodeport shop --tcp=80 --node-port=30080
kubectl rollout status deployment shop --timeout=5m
expect "$(request)" 'made here'

coxswain upgrade shop
coxswain upgrade shop --kubernetes-version=1.37
kubectl get nodes | grep -E ' Ready .* v1\.37\.'
expect "$(request)" 'made here'

kind delete cluster --name shop
expect "$(coxswain list -o name)" ''
