# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
kubectl create deployment drained --image=nginx
kubectl rollout status deployment/drained --timeout=300s
kubectl drain "$worker" --ignore-daemonsets --delete-emptydir-data --timeout=300s
prints SchedulingDisabled kubectl get node "$worker"
eventually prints Pending kubectl get pods -l app=drained
kubectl uncordon "$worker"
kubectl rollout status deployment/drained --timeout=300s
