# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
cp "$manifests/kube-apiserver.yaml" original.yaml
add_flags kube-apiserver --runtime-config=batch/v1=false
install_manifest kube-apiserver
prints NotFound kubectl get --raw /apis/batch/v1/jobs
install_manifest kube-apiserver original.yaml
kubectl create job again --image=busybox -- true
kubectl wait --for=condition=Complete job/again --timeout=300s
kubectl delete job again
