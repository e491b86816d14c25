#!/bin/bash
# Usage: day.sh
#
# Runs a day's commands on a simulated host, from the first cluster to the uninstallation. The cache has the nodes and
# BuildKit. The image's files belong to USER_ID, which is root by default.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")") owner=${USER_ID:-0}
trap 'coxswain delete --all --force > /dev/null 2>&1' EXIT
kubectl() { coxswain kubectl "$@"; }
expect() { [ "$1" = "$2" ] || { echo "error: line ${BASH_LINENO[0]}: expected \"$2\", got \"$1\""; exit 1; }; }
request() { curl -fsS --retry 60 --retry-all-errors --retry-delay 1 http://127.0.0.1:8888 2> /dev/null; }
in_pod() { kubectl exec deployment/web -- sh -c "$1"; }

mkdir -p project/shared
cd project
echo 'from the host' > shared/note
echo 'built here' > index.html
chmod a+rX shared shared/note
cat > Dockerfile << END
FROM busybox
COPY --chown=$owner:$owner index.html /www/
RUN mkdir -m 700 /www/private && touch /www/private/file && chown -R $owner:$owner /www
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]
END
cat > web.yaml << END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      securityContext: { runAsUser: $owner }
      terminationGracePeriodSeconds: 1
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: data } }
        - { name: shared, hostPath: { path: $PWD/shared, type: Directory } }
      containers:
        - name: web
          image: web:1
          volumeMounts: [{ name: data, mountPath: /data }, { name: shared, mountPath: /shared, readOnly: true }]
END

coxswain envtest-assets
coxswain doctor --driver=namespaces | tee doctor.log
expect "$(grep -c ' cache: ' doctor.log)" 0
coxswain create --quick --mount "$PWD/shared:$PWD/shared"
coxswain image build --tag web:1 .
kubectl apply -f web.yaml
kubectl expose deployment web --port=8888 --target-port=8080 --type=LoadBalancer
kubectl rollout status deployment web --timeout=5m
expect "$(request)" 'built here'
expect "$(in_pod 'cat /shared/note')" 'from the host'

in_pod 'mkdir -m 700 /data/private && echo morning > /data/private/note'
coxswain checkpoint
in_pod 'echo noon > /data/private/note'
coxswain rollback default
kubectl rollout status deployment web --timeout=5m
expect "$(in_pod 'cat /data/private/note')" morning

coxswain logs default logs
coxswain save saved.tar
coxswain stop
coxswain start
expect "$(request)" 'built here'
coxswain delete
coxswain create restored --from saved.tar --mount "$PWD/shared:$PWD/shared"
expect "$(in_pod 'cat /data/private/note')" morning

node "$here/library-day.cjs"

coxswain prune --all
expect "$(find "$XDG_STATE_HOME" -mindepth 3; find "$XDG_CACHE_HOME" -mindepth 1)" ''
