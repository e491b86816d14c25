#!/bin/bash
# Usage: debian-root.sh ROOT PACKAGE...
#
# Creates a Debian 13 root filesystem with systemd and these packages. Requires root and debootstrap. Installing a
# package starts no service until ROOT/usr/sbin/policy-rc.d is removed.
set -euo pipefail
# A private mount namespace ensures that no mount outlives the script.
[ "${IN_NAMESPACE:-}" = yes ] || IN_NAMESPACE=yes exec unshare --mount --propagation private -- "$0" "$@"
root=$1; shift
in_root() { chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive LC_ALL=C "$@"; }
# shellcheck disable=SC2016 # apt's own variable
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' | grep -v security | sort | uniq -c | sort -rn | awk 'NR == 1 {print $2}')
rm -rf --one-file-system "$root"; mkdir -p "$root"
debootstrap --variant=minbase --include=systemd,systemd-sysv,udev,dbus,iproute2,kmod,procps,ca-certificates trixie "$root" "$mirror"
printf '#!/bin/sh\nexit 101\n' > "$root/usr/sbin/policy-rc.d"; chmod 755 "$root/usr/sbin/policy-rc.d"
mount -t proc proc "$root/proc"; mount -t sysfs sys "$root/sys"; mount --rbind /dev "$root/dev"
cp -L /etc/resolv.conf "$root/etc/resolv.conf"
echo "deb $mirror trixie main" > "$root/etc/apt/sources.list"
in_root apt-get -q update
in_root apt-get -q install -y --no-install-recommends "$@"
in_root apt-get -q clean
: > "$root/etc/resolv.conf"
