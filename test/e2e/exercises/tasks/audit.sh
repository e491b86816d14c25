# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
mkdir /etc/kubernetes/audit
cat > /etc/kubernetes/audit/policy.yaml << END
apiVersion: audit.k8s.io/v1
kind: Policy
rules: [{level: Metadata, resources: [{group: "", resources: [secrets]}]}]
END
add_flags kube-apiserver --audit-policy-file=/etc/kubernetes/audit/policy.yaml --audit-log-path=/var/log/audit/audit.log
add_mount kube-apiserver audit-policy /etc/kubernetes/audit
add_mount kube-apiserver audit-log /var/log/audit
install_manifest kube-apiserver
kubectl create secret generic audited
eventually prints create jq 'select(.objectRef.name == "audited").verb' /var/log/audit/audit.log
