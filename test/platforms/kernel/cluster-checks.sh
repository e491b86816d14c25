# shellcheck shell=bash
# Checks the features of a cluster that depend on the kernel, with any driver. The caller provides steps.sh, and the
# functions as_user and kubectl.

request_nginx() { eventually as_user 'curl -fsS --max-time 60 http://127.0.0.1:8888 | grep "<title>Welcome to nginx"'; }

service_responds_on_localhost() {
  # Without the first line, the kubectl of Debian 13 expects JSON.
  kubectl apply -f - <<END
---
{ apiVersion: v1, kind: Pod, metadata: { name: web, labels: { app: web } }, spec: { terminationGracePeriodSeconds: 1,
  containers: [{ name: nginx, image: nginx, ports: [{ containerPort: 80, hostPort: 8081 }],
    resources: { limits: { memory: 64Mi, cpu: 500m }, requests: { cpu: 0 } } }] } }
---
{ apiVersion: v1, kind: Service, metadata: { name: web },
  spec: { type: LoadBalancer, selector: { app: web }, sessionAffinity: ClientIP, ports: [{ port: 8888, targetPort: 80 }] } }
END
  kubectl wait pod/web --for=condition=Ready --timeout=10m || { kubectl describe pod/web; return 1; }
  request_nginx
}

# run_to_end NAME SCRIPT [RESOURCES]: runs it on the node of nginx, and prints why the container has ended.
run_to_end() {
  kubectl apply -f - >&2 <<END
---
{ apiVersion: v1, kind: Pod, metadata: { name: $1 }, spec: { restartPolicy: Never, securityContext: { runAsUser: 1234 },
  affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [
    { labelSelector: { matchLabels: { app: web } }, topologyKey: kubernetes.io/hostname }] } },
  containers: [{ name: main, image: busybox, command: [sh, -c, '$2'], resources: { ${3:-} },
    env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }] }] } }
END
  local state='jsonpath={.status.containerStatuses[0].state.terminated.reason}'
  kubectl wait "pod/$1" --for="$state" --timeout=10m >&2 || { kubectl describe "pod/$1"; kubectl logs "$1"; } >&2
  kubectl get "pod/$1" -o "$state" | tee /dev/stderr
}

pod_reaches_nginx() {
  run_to_end client 'for to in web:8888 $NODE:8081; do until wget -qO- -T 20 http://$to; do sleep 1; done; done' | grep -x Completed
}
limits_are_in_the_kernel() {
  [ "$(kubectl exec web -- cat /sys/fs/cgroup/{memory,cpu}.max | tee /dev/stderr)" = $'67108864\n50000 100000' ]
}
is_oom_killed() { run_to_end greedy 'exec dd if=/dev/zero of=/dev/null bs=100M count=1' 'limits: { memory: 32Mi }' | grep -x OOMKilled; }

restarts() { as_user 'coxswain stop && coxswain start'; request_nginx; }
no_container_is_left() { # no_container_is_left ENGINE
  local containers
  containers=$(as_user "$1" ps --all --quiet)
  [ -z "$containers" ]
}

check_cluster() {
  step 'nginx responds through a Service, on localhost' service_responds_on_localhost
  step "a pod reaches it by the Service's name and at its host port" pod_reaches_nginx
  step 'the kernel has its memory and CPU limits' limits_are_in_the_kernel
  step 'a container above its limit is OOMKilled' is_oom_killed
}
