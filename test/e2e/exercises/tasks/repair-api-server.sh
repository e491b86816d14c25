# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
cp "$manifests/kube-apiserver.yaml" original.yaml
add_flags kube-apiserver --this-is-wrong
cp kube-apiserver.yaml "$manifests"
last_log() { crictl logs "$(crictl ps -a -q --name kube-apiserver | sed -n 1p)"; }
eventually prints 'unknown .*this-is-wrong' last_log
install_manifest kube-apiserver original.yaml
