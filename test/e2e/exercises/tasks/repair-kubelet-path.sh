# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
drop_in=/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf
sed -i 's,/usr/bin/kubelet,/usr/local/bin/kubelet,' $drop_in
systemctl daemon-reload
systemctl restart kubelet
eventually prints 'activating \(auto-restart\).*status=203/EXEC' service kubelet status
sed -i 's,/usr/local/bin/kubelet,/usr/bin/kubelet,' $drop_in
# The next automatic restart uses the corrected unit.
systemctl daemon-reload
eventually kubelet_config
