# shellcheck shell=bash
# Runs a QEMU guest that accepts SSH logins, in a network namespace without an uplink. The caller sets $work to a
# directory for this run and $key to the SSH key, and provides steps.sh.
#
# KEEP=1 keeps the guest after a failure. RESUME=TEXT then continues in it, at the first step with TEXT in its title.

# Each command has its own login, so that no session keeps the user's processes alive.
ssh_options=(-F /dev/null -i "${key:?}" -p 2222 -o LogLevel=ERROR -o StrictHostKeyChecking=no
  -o UserKnownHostsFile=/dev/null -o BatchMode=yes)
log_in() { ssh "${ssh_options[@]}" "$1@127.0.0.1" "${@:2}"; }
as_root() { log_in root "$@"; }

# The guest's process, if one is running.
vm=
if [ -n "${RESUME:-}" ]; then
  vm=$(cat "${work:?}/pid" 2> /dev/null) || true
  grep -qsF "$work/console.log" "/proc/$vm/cmdline" || { echo 'RESUME needs a guest that KEEP=1 has kept' >&2; exit 2; }
fi

enter_network() { # enter_network SCRIPT ARGUMENT...: runs the script again, in the guest's network namespace
  if [ -n "$vm" ]; then IN_NETWORK=yes exec nsenter --target "$vm" --net -- "$@"; fi
  IN_NETWORK=yes exec unshare --net -- "$@"
}

begin_run() {
  ip link set lo up
  trap finish EXIT; trap 'exit 143' TERM INT
  if [ -z "$vm" ]; then rm -rf "$work"; mkdir -p "$work"; fi
}

# With -icount, the guest's clock counts instructions, so a busy host causes no timeouts in it.
start_vm() { # start_vm QEMU OPTION...
  [ -z "$vm" ] || return 0
  "$@" -accel tcg -smp 1 -m 4096 -display none -vga none -no-reboot -serial "file:$work/console.log" \
    -device virtio-rng-pci -device virtio-net-pci,netdev=net,romfile= \
    -netdev user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:2222-:22 < /dev/null > "$work/qemu.log" 2>&1 &
  vm=$!
  echo "$vm" > "$work/pid"
}

accepts_login() { kill -0 "$vm" || { tail "$work"/{qemu,console}.log; exit 1; }; as_root true; }

stop_vm() { kill "$vm"; tail --pid="$vm" --follow /dev/null; vm=; }

power_off() {
  [ -z "${RESUME:-}" ] || { echo "No step of the first part has \"$RESUME\" in its title." >&2; exit 2; }
  as_root sync
  stop_vm
}

finish() {
  if [ -n "$vm" ] && [ -n "${KEEP:-}" ]; then
    echo "QEMU has PID $vm. Log in with: nsenter -t $vm -n ssh ${ssh_options[*]} root@127.0.0.1"
  else
    [ -z "$vm" ] || stop_vm
    rm -rf "$work"
  fi
  summarize
}
