# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
ids=$(container_ids)
systemctl kill --kill-whom=main --signal=KILL containerd
eventually prints 'code=killed, status=9/KILL' journalctl -u containerd
eventually prints "^$ids\$" container_ids
