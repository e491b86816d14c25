# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
kubectl create secret generic encrypted --from-literal=password=visible
prints 'visible|dmlzaWJsZQ' etcd_client get /registry/secrets/default/encrypted
mkdir /etc/kubernetes/encryption
cat > /etc/kubernetes/encryption/config.yaml << END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers: [{aescbc: {keys: [{name: key1, secret: "$(openssl rand -base64 32)"}]}}, {identity: {}}]
END
add_flags kube-apiserver --encryption-provider-config=/etc/kubernetes/encryption/config.yaml
add_mount kube-apiserver encryption /etc/kubernetes/encryption
install_manifest kube-apiserver
kubectl get secrets -A -o json | kubectl replace -f -
prints k8s:enc:aescbc:v1:key1 etcd_client get /registry/secrets/default/encrypted
