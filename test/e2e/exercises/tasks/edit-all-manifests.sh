# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
sed -i 's/^  labels:/&\n    edited: once/' "$manifests"/*.yaml
for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
  eventually prints "$component" kubectl get pods -n kube-system -l edited=once --field-selector=status.phase=Running
done
fails prints getcwd kubectl logs -n kube-system "kube-scheduler-$HOSTNAME"
