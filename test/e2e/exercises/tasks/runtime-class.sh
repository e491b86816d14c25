# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
kubectl apply -f - <<< '{"apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass", "metadata": {"name": "second"},
  "handler": "second"}'
create_pod second 'runtimeClassName: second'
eventually prints FailedCreatePodSandBox kubectl describe pod second
mkdir -p /etc/containerd/conf.d
cat > /etc/containerd/conf.d/second.toml << END
version = 2
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.second]
  runtime_type = "io.containerd.runc.v2"
  options = { BinaryName = "crun-rootless" }
END
systemctl restart containerd
wait_for_pod second
