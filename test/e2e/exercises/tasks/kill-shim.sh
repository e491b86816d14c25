# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
api_server=$(container_ids kube-apiserver)
scheduler=$(container_ids kube-scheduler)
sandbox=$(crictl pods -q --state ready --name kube-scheduler)
kill -KILL "$(pgrep -f "containerd-shim.* -id $sandbox")"
eventually is_replaced kube-scheduler "$scheduler"
[ "$(container_ids kube-apiserver)" = "$api_server" ]
