# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
mkdir -p /var/lib/kubelet/seccomp
cat > /var/lib/kubelet/seccomp/no-links.json << END
{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["symlink", "symlinkat"], "action": "SCMP_ACT_ERRNO"}]}
END
create_pod confined 'securityContext: {seccompProfile: {type: Localhost, localhostProfile: no-links.json}}'
wait_for_pod confined
prints 'not permitted' kubectl exec confined -- ln -s / /tmp/link
