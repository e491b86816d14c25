# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
create_pod guarded
kubectl expose pod guarded --port=80
kubectl run client --image=busybox -- sleep infinity
fetch_page() { kubectl exec client -- wget -q -T 3 -O - http://guarded; }
eventually fetch_page
kubectl apply -f - << END
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: guarded}
spec: {podSelector: {matchLabels: {run: guarded}}, ingress: [{from: [{podSelector: {matchLabels: {access: granted}}}]}]}
END
eventually prints 'timed out' fetch_page
kubectl label pod client access=granted
eventually fetch_page
kubectl delete pod client --now
