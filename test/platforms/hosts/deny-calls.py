#!/usr/bin/env python3
# Usage: deny-calls.py RULE COMMAND...
#
# Runs a command under a seccomp filter that makes a system call fail as it does on another host.
import ctypes, errno, os, platform, struct, sys

# The call's numbers on x86-64 and arm64, the arguments that must match, and the error.
RULES = {
    'no-ip-tables': ((55, 209), {1: 0, 2: 64}, errno.ENOPROTOOPT),  # getsockopt(_, SOL_IP, IPT_SO_GET_INFO)
    'no-nftables': ((41, 198), {0: 16, 2: 12}, errno.EPROTONOSUPPORT),  # socket(AF_NETLINK, _, NETLINK_NETFILTER)
    'no-unshare': ((272, 97), {}, errno.EPERM),  # Docker's default profile
    'no-pivot-root': ((155, 41), {}, errno.EPERM),  # Docker's profile with CAP_SYS_ADMIN
}
LOAD, JUMP_IF_EQUAL, RETURN, FAIL, ALLOW = 0x20, 0x15, 6, 0x50000, 0x7FFF0000

numbers, arguments, error = RULES[sys.argv[1]]
tests = [(0, numbers[platform.machine() == 'aarch64'])] + [(16 + 8 * index, value) for index, value in arguments.items()]
rows = []
for position, (offset, value) in enumerate(tests):
    rows += [(LOAD, 0, 0, offset), (JUMP_IF_EQUAL, 0, 2 * (len(tests) - position) - 1, value)]
rows += [(RETURN, 0, 0, FAIL | error), (RETURN, 0, 0, ALLOW)]
code = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *row) for row in rows))
if ctypes.CDLL(None).prctl(22, 2, struct.pack('HP', len(rows), ctypes.addressof(code)), 0, 0):
    sys.exit('deny-calls.py: cannot install the filter')
os.execvp(sys.argv[2], sys.argv[2:])
