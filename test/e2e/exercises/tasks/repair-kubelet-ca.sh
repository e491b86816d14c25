# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
config=$(systemctl cat kubelet | grep -oP -- '--config=\K[^"]+')
sed -i 's,pki/ca.crt,pki/WRONG-CA.crt,' "$config"
systemctl restart kubelet
eventually prints 'activating \(auto-restart\)' systemctl status kubelet
prints WRONG-CA journalctl -u kubelet -n 20
sed -i 's,WRONG-CA,ca,' "$config"
systemctl restart kubelet
