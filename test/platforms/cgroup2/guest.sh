#!/bin/bash
# Runs as root in the User Mode Linux guest. Checks that a bare node, a cluster and a rootless cluster enforce limits,
# and that none of them leaves anything behind.
# /srv/bin comes last, because the bare node's systemctl is installed there.
export COXSWAIN_OFFLINE=1 PATH=/usr/sbin:/usr/bin:/srv/bin HOME=/root KUBECONFIG=/srv/coxswain/.coxswain/kubeconfig
cd /srv/coxswain || exit
say() { read -r up _ < /proc/uptime; printf '  %s %-60s %6.0f s\n' "$1" "$2" "$up"; }
step() { # step TITLE COMMAND...: ends the test if the command fails
  local title=$1; shift
  if "$@" 2>&1 | tee /tmp/step.log | grep '^ *\(ok\|!!\|failed:\) '; [ "${PIPESTATUS[0]}" = 0 ]; then say ok "$title"; return; fi
  say '!!' "$title"; tail -40 /tmp/step.log; tail -n 20 {.coxswain,/srv/dev/state}/sandbox/nodes/*/var-log/*.log 2> /dev/null; finish
}
finish() { sync; if [ -d /run/systemd/system ]; then systemctl poweroff -ff; else exit; fi; }
coxswain() { node dist/coxswain/start.cjs "$@"; }

unified_alone() { [ "$(stat -fc %T /sys/fs/cgroup)" = cgroup2fs ]; }
in_sandbox() { nsenter -t "$(< /srv/sandbox/pid)" -m -n -p -u -i -- "$@"; }
on_bare_node() { in_sandbox nsenter -t "$(< /srv/sandbox/nodes/m-k8s/pid)" -m -n -p -u -i -- "$PWD/deploy/node/join.sh" "$@"; }
sandbox() { node dist/sandbox.cjs "$1" /srv/sandbox "${@:2}"; }
boot_node() { sandbox boot-node m-k8s 192.168.1.10 "$@"; }
start_bare_node() {
  mkdir -p /srv/sandbox/nodes/m-k8s/var-lib; touch /srv/sandbox/hosts
  cp -a .coxswain/cache/containerd/root /srv/sandbox/nodes/m-k8s/var-lib/containerd
  sandbox start && boot_node containerd
}
one_container() {
  for _ in $(seq 600); do on_bare_node ctr version && break; sleep 1; done
  on_bare_node ctr -n k8s.io run -d --net-host --memory-limit 67108864 --cgroup /kubepods/web docker.io/library/nginx:1.22.1 web || return 1
  local folder; folder=$(echo /sys/fs/cgroup/coxswain-lab.*/m-k8s/kubepods/web)
  head "$folder"/{memory.max,cgroup.procs}
  [ "$(< "$folder/memory.max")" = 67108864 ] && [ -n "$(< "$folder/cgroup.procs")" ]
}
boot_again() {
  local pid; pid=$(< /srv/sandbox/nodes/m-k8s/pid)
  in_sandbox kill -KILL "$pid"; while in_sandbox test -e "/proc/$pid"; do sleep 0.1; done
  boot_node && on_bare_node true
}
remove_sandbox() {
  sandbox stop; rm -rf /srv/sandbox; ! ls -d /sys/fs/cgroup/coxswain-lab.*
}
# Each attempt resumes the previous one. The guest has one CPU and slow system calls, so a start can time out.
up() {
  for _ in 1 2 3; do coxswain create --reuse --preset=tutorial --state-dir=.coxswain --has-images --workers=0 && return; done
  return 1
}
# run_pod NAME RESOURCES: the pod requests no CPU, because the control plane has reserved the only one.
run_pod() {
  kubectl apply -f - << END
apiVersion: v1
kind: Pod
metadata: { name: $1 }
spec:
  terminationGracePeriodSeconds: 1
  containers: [{ name: nginx, image: 'nginx:1.22.1', resources: $2 }]
END
  kubectl wait "pod/$1" --for=condition=Ready --timeout=10m || { kubectl describe "pod/$1"; return 1; }
  folder=$(find /sys/fs/cgroup -name "pod$(kubectl get pod "$1" -o 'jsonpath={.metadata.uid}')")
}
limited() {
  run_pod web '{ limits: { memory: 64Mi, cpu: 500m }, requests: { memory: 64Mi, cpu: 0 } }' || return 1
  head "$folder"/{memory.max,cpu.max} "$folder"/*/{memory.max,cgroup.procs}
  [ "$(< "$folder/memory.max")" = 67108864 ] && cat "$folder"/*/memory.max | grep -qx 67108864 && [ -n "$(cat "$folder"/*/cgroup.procs)" ]
}
# A pod that requests a sixteenth of the memory gets a sixteenth of the swap.
swapping() {
  dd if=/dev/zero of=/srv/swap bs=1M count=256 status=none && chmod 600 /srv/swap && mkswap /srv/swap && swapon /srv/swap || return 1
  on_node "echo 'memorySwap: { swapBehavior: LimitedSwap }' >> /var/lib/kubelet/config.yaml; systemctl restart kubelet"
  run_pod swapping '{ limits: { memory: 512Mi }, requests: { memory: 256Mi } }' || return 1
  head "$folder"/*/memory.swap.max; kubectl get node -o 'jsonpath={.items[0].status.nodeInfo}'
  cat "$folder"/*/memory.swap.max | awk '$1 > 16e6 && $1 < 20e6 { found = 1 } END { exit !found }' &&
    kubectl get node -o 'jsonpath={.items[0].status.nodeInfo.swap.capacity}' | grep -qx 26843.... && kubectl delete pod swapping && swapoff /srv/swap
}
control_plane_is_heavier() { [ "$(cat /sys/fs/cgroup/coxswain-lab.*/m-k8s/cpu.weight)" = 800 ]; }
on_node() { coxswain shell --state-dir=.coxswain m-k8s -- bash -c "$1" < /dev/null; }
restart_kubelet() { on_node 'systemctl restart kubelet && systemctl status kubelet && cat /proc/self/cgroup'; }
down() { coxswain delete --state-dir=.coxswain && ! ls -d /sys/fs/cgroup/coxswain-lab.*; }

accept_logins() {
  echo KillUserProcesses=yes >> /etc/systemd/logind.conf
  systemctl restart systemd-logind.service && systemctl start ssh.service systemd-user-sessions.service
}
# Each command has its own login, with the distribution's umask.
over_ssh() {
  ssh -i /root/key -o StrictHostKeyChecking=no -o LogLevel=ERROR dev@127.0.0.1 \
    "cd $PWD; COXSWAIN_OFFLINE=1 /srv/bin/node dist/coxswain/start.cjs $*"
}
as_user() { over_ssh "$@" --state-dir=/srv/dev/state; }
doctor_gives_the_command() {
  systemctl mask --runtime --now polkit.service
  over_ssh doctor --driver=namespaces | tee /dev/stderr | grep 'sudo loginctl enable-linger dev' &&
    systemctl unmask --runtime polkit.service &&
    over_ssh doctor --driver=namespaces | tee /dev/stderr | grep 'ok *logout' && [ ! -e /var/lib/systemd/linger/dev ]
}
# systemd would stop the user's service manager after ten seconds.
outlives_logout() {
  sleep 20
  loginctl list-sessions
  systemctl is-active user@1000.service && kubectl get nodes && as_user status
}
limited_for_user() {
  run_pod web '{ limits: { memory: 64Mi, cpu: 500m }, requests: { memory: 64Mi, cpu: 0 } }' || return 1
  head "$folder"/*/{memory.max,cpu.max}
  [[ $folder = */user@1000.service/* ]] && grep -qx 67108864 "$folder"/*/memory.max && grep -qx '50000 100000' "$folder"/*/cpu.max &&
    ! kubectl describe node | grep LimitsNotEnforced
}
is_oom_killed() {
  kubectl apply -f - << END
apiVersion: v1
kind: Pod
metadata: { name: greedy }
spec:
  restartPolicy: Never
  containers:
    - { name: dd, image: busybox, command: [dd, if=/dev/zero, of=/dev/null, bs=100M, count=1], resources: { limits: { memory: 32Mi } } }
END
  kubectl wait pod/greedy --for='jsonpath={.status.containerStatuses[0].state.terminated}' --timeout=5m
  kubectl get pod greedy | tee /dev/stderr | grep OOMKilled
}
reaches_service() {
  [ ! -e /proc/sys/net/bridge ] && kubectl label pod web app=web && kubectl expose pod web --port=80 &&
    kubectl run client --image=busybox --restart=Never -- sh -c 'until wget -qO- -T 9 http://web; do sleep 1; done' &&
    kubectl wait pod/client --for='jsonpath={.status.phase}=Succeeded' --timeout=3m
}
down_for_user() {
  as_user delete --purge && [ ! -e /srv/dev/state/sandbox ] || return 1
  for _ in $(seq 100); do [ -n "$(find /sys/fs/cgroup -name 'coxswain-lab.*')" ] || return 0; sleep 0.1; done
  return 1
}

say ok 'the guest is up'
# Node.js 24 uses io_uring, which makes the User Mode Linux kernel panic.
if [ -e /proc/sys/kernel/io_uring_disabled ]; then echo 2 > /proc/sys/kernel/io_uring_disabled; fi
step 'only cgroup v2 is mounted' unified_alone
parts=$(< /srv/test/parts)
if [ -d /run/systemd/system ] && [ "$parts" != scripts ]; then
  export KUBECONFIG=/srv/dev/state/kubeconfig
  step 'the host accepts logins, and kills what they leave behind' accept_logins
  step 'without polkit, doctor says how to enable lingering' doctor_gives_the_command
  step 'an ordinary user starts a quick cluster' as_user create --reuse --preset=tutorial --has-images --quick
  step 'it outlives the logout' outlives_logout
  step 'the kernel has the memory and CPU limits of a pod' limited_for_user
  step 'a container above its limit is OOMKilled' is_oom_killed
  step 'without br_netfilter, a pod reaches a Service on its node' reaches_service
  step 'the user saves the cluster' as_user save /srv/dev/saved.tar
  step 'coxswain delete leaves no cgroup and no file' down_for_user
  export KUBECONFIG=/srv/coxswain/.coxswain/kubeconfig
fi
if [ "$parts" = rootless ]; then echo 'RESULT ok'; finish; fi
step 'a bare node boots' start_bare_node
step 'its containerd runs nginx, and the kernel has the memory limit' one_container
step 'the control plane has its weight' control_plane_is_heavier
step 'the node boots again after a power-off' boot_again
step 'nothing is left behind' remove_sandbox
if [ "$parts" = scripts ]; then echo 'RESULT ok'; finish; fi
step 'coxswain create --workers=0' up
step 'a pod of nginx runs, and the kernel has its memory limit' limited
step 'a service on a node restarts' restart_kubelet
step 'with swap, a pod gets its share' swapping
step 'coxswain delete leaves no cgroup' down
echo 'RESULT ok'
finish
