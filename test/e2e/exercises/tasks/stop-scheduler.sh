# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
mv "$manifests/kube-scheduler.yaml" .
eventually fails pgrep -x kube-scheduler
create_pod unscheduled
prints Pending kubectl get pod unscheduled
install_manifest kube-scheduler
wait_for_pod unscheduled
kubectl delete pod unscheduled
