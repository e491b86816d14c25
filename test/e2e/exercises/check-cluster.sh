#!/bin/bash
# Runs on the control plane node. Fails unless all nodes and pods are ready, and the leaders are at work.
set -euo pipefail
kubectl get --raw /readyz > /dev/null
problems=$(kubectl get nodes,pods,leases --all-namespaces -o json | jq -r '
  def is_ready: .metadata.deletionTimestamp == null
    and any(.status.conditions[]?; .type == "Ready" and .status == "True");
  def is_renewed: now - (.spec.renewTime[:19] + "Z" | fromdate) < .spec.leaseDurationSeconds;
  (.items[] | select(.kind != "Lease" and (is_ready | not)) | "\(.kind) \(.metadata.name) is not ready"),
  (.items[] | select(.kind == "Lease" and (.metadata.name | startswith("kube-")) and (is_renewed | not))
    | "\(.metadata.name) has no leader"),
  (select([.items[] | select(.metadata.labels.tier == "control-plane")] | length != 4) | "a mirror pod is missing")')
echo "$problems" >&2
[ -z "$problems" ]
