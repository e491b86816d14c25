# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
serves_certificate() {
  [ "$(openssl s_client -connect 127.0.0.1:6443 < /dev/null | openssl x509)" = "$(openssl x509 -in "$1")" ]
}
cp "$pki/apiserver.crt" former.crt
kubeadm certs renew all
prints apiserver-etcd-client kubeadm certs check-expiration
mv "$manifests"/*.yaml .
eventually prints '^$' container_ids '(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)'
mv ./*.yaml "$manifests"
eventually serves_certificate "$pki/apiserver.crt"
fails serves_certificate former.crt
