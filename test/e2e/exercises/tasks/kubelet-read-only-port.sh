# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
echo 'readOnlyPort: 10255' >> /var/lib/kubelet/config.yaml
systemctl restart kubelet
eventually prints PodList curl -sS http://127.0.0.1:10255/pods
sed -i 's/^readOnlyPort: .*/readOnlyPort: 0/' /var/lib/kubelet/config.yaml
systemctl restart kubelet
eventually prints Unauthorized curl -sSk https://127.0.0.1:10250/pods
fails curl -sS http://127.0.0.1:10255/pods
