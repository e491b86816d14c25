# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
ids=$(container_ids)
echo '[broken' >> /etc/containerd/config.toml
prints 'Job for containerd.service failed' systemctl restart containerd
prints 'toml|TOML' journalctl -u containerd -n 10
sed -i '$d' /etc/containerd/config.toml
systemctl restart containerd
[ "$(container_ids)" = "$ids" ]
