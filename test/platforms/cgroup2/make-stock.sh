#!/bin/bash
# Usage: make-stock.sh IMAGE
#
# Creates the disk image of a stock Debian 13 with kubectl, the user "dev" and the User Mode Linux modules, unless it
# exists. Its systemd, or plain-init.sh, runs /srv/test/guest.sh.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")") image=$1 root=${1%.img} inputs=$(cat "$0" "$here"/{debian-root,plain-init}.sh <(ls /usr/lib/uml/modules) | sha256sum)
[ "$(cat "$image.inputs" 2> /dev/null)" != "$inputs" ] || exit 0
# The packages after kubectl are for the rootless cluster, whose user logs in over SSH.
"$here/debian-root.sh" "$root" tini kubectl uidmap libpam-systemd dbus-user-session polkitd openssh-server openssh-client
chroot "$root" useradd --uid 1000 --no-create-home --home-dir /srv/dev --shell /bin/bash dev
chroot "$root" ssh-keygen -q -t ed25519 -N '' -C test -f /root/key
install -m 644 "$root/root/key.pub" "$root/etc/ssh/authorized_keys"
echo 'AuthorizedKeysFile /etc/ssh/authorized_keys' > "$root/etc/ssh/sshd_config.d/test.conf"
mkdir -p "$root/lib/modules"; cp -r /usr/lib/uml/modules/. "$root/lib/modules/"
echo stock > "$root/etc/hostname"; printf '127.0.0.1 localhost stock\n' > "$root/etc/hosts"
printf '/dev/ubda / ext4 noatime 0 0\n/dev/ubdb /srv ext4 noatime,x-systemd.device-timeout=1h 0 0\n' > "$root/etc/fstab"
cat > "$root/etc/systemd/system/trial.service" << 'END'
[Service]
ExecStart=/srv/test/guest.sh
StandardOutput=file:/dev/tty0
StandardError=inherit
[Install]
WantedBy=multi-user.target
END
# Otherwise a guest that fails to boot would wait at its console forever.
printf '[Service]\nExecStartPre=\nExecStart=\nExecStart=systemctl poweroff -ff\n' | install -D /dev/stdin "$root/etc/systemd/system/emergency.service.d/end.conf"
chroot "$root" systemctl -q enable trial.service
chroot "$root" systemctl -q mask getty@tty1.service apt-daily.timer apt-daily-upgrade.timer
install "$here/plain-init.sh" "$root/usr/local/sbin/plain-init"
truncate -s 3G "$image"; mkfs.ext4 -q -F -m 0 -d "$root" "$image"
rm -rf "$root"; echo "$inputs" > "$image.inputs"
