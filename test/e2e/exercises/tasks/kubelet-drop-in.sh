# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
mkdir -p /etc/systemd/system/kubelet.service.d
cat > /etc/systemd/system/kubelet.service.d/20-max-pods.conf << END
[Service]
Environment="KUBELET_EXTRA_ARGS=--max-pods=42"
END
prints 'changed on disk' systemctl status kubelet
systemctl daemon-reload
systemctl restart kubelet
eventually prints '^42$' node_field .status.capacity.pods
