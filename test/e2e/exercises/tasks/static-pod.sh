# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
kubectl run static --image=nginx --image-pull-policy=IfNotPresent --dry-run=client -o yaml > "$manifests/static.yaml"
eventually wait_for_pod "static-$HOSTNAME"
rm "$manifests/static.yaml"
eventually prints NotFound kubectl get pod "static-$HOSTNAME"
