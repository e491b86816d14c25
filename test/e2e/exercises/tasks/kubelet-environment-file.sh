# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
echo 'KUBELET_EXTRA_ARGS=--max-pods=51 --feature-gates=RotateKubeletServerCertificate=false' > /etc/default/kubelet
systemctl restart kubelet
eventually prints '^51$' node_field .status.capacity.pods
eventually prints '"RotateKubeletServerCertificate":false' kubelet_config
rm /etc/default/kubelet
systemctl restart kubelet
