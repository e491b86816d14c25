# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
kubectl create configmap before-backup
etcd_client snapshot save backup.db
kubectl delete configmap before-backup
create_pod after-backup
wait_for_pod after-backup
etcdutl snapshot restore backup.db --data-dir /var/lib/etcd-restored
sed 's, path: /var/lib/etcd$,&-restored,' "$manifests/etcd.yaml" > etcd.yaml
install_manifest etcd
eventually kubectl get configmap before-backup
eventually fails prints after-backup crictl pods --state ready
