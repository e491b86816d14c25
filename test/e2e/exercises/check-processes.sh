#!/bin/bash
# Runs on a node. Fails if a process belongs to neither a service nor a container that the runtime knows.
set -euo pipefail
fail() {
  echo "$1" >&2
  exit 1
}

systemctl is-active --quiet containerd || fail 'containerd is not active'
curl -fsS http://127.0.0.1:10248/healthz > /dev/null
supervisors=$(cut -d' ' -f1 /run/services/*/supervisor)
sandboxes=$(crictl pods -q --state ready)
containers=$(crictl ps -o json | jq -r '.containers[].podSandboxId')
shim_count=0

# Orphans become children of PID 1, or of their shim. PID 2 is the script that has booted the node.
while read -r pid command; do
  if [[ $command =~ containerd-shim.*\ -id\ ([0-9a-f]+) ]]; then
    sandbox=${BASH_REMATCH[1]}
    [[ $sandboxes == *$sandbox* ]] || fail "the shim $pid has no pod"
    expected=$(($(grep -c "$sandbox" <<< "$containers" || true) + 1))
    [ "$(pgrep -c -P "$pid")" = $expected ] || fail "the shim $pid should have $expected children: $(pgrep -l -P "$pid")"
    shim_count=$((shim_count + 1))
  elif [ "$pid" != 2 ] && ! grep -qx "$pid" <<< "$supervisors"; then
    fail "process $pid is an orphan: $command"
  fi
done < <(ps --ppid 1 -o pid=,args= -ww)
[ $shim_count = "$(wc -l <<< "$sandboxes")" ] || fail 'a pod has no shim of its own'
