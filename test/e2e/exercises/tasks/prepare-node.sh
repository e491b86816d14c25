# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
sed -i '/ swap / s/^/#/' /etc/fstab
echo overlay > /etc/modules-load.d/k8s.conf
containerd config default | sed 's/SystemdCgroup = false/SystemdCgroup = true/' > /etc/containerd/config.toml
prints 'With SystemdCgroup = true' systemctl restart containerd
cp /etc/containerd/config.toml{.original,}
warnings=$(systemctl restart containerd 2>&1)
[ -z "$warnings" ]
