# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
openssl req -newkey rsa:2048 -nodes -subj /CN=developer -keyout user.key -out user.csr
kubectl apply -f - << END
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: developer}
spec: {request: $(base64 -w0 user.csr), signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}
END
kubectl certificate approve developer
eventually prints Issued kubectl get csr developer
kubectl get csr developer -o 'jsonpath={.status.certificate}' | base64 -d > user.crt
kubectl create role pod-reader --verb=list --resource=pods
kubectl create rolebinding developer --role=pod-reader --user=developer
list() {
  curl -sS --cacert "$pki/ca.crt" --cert user.crt --key user.key "https://127.0.0.1:6443/api/v1/namespaces/default/$1"
}
eventually prints PodList list pods
prints Forbidden list secrets
