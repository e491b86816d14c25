# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
cp "$manifests/kube-controller-manager.yaml" .
sed -i 's,--kubeconfig=.*,--kubeconfig=/etc/kubernetes/typo.conf,' "$manifests/kube-controller-manager.yaml"
eventually prints typo.conf kubectl logs -n kube-system "kube-controller-manager-$HOSTNAME"
kubectl create deployment waiting --image=nginx
install_manifest kube-controller-manager
kubectl rollout status deployment/waiting --timeout=300s
kubectl delete deployment waiting
