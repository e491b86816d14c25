import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

/** Four network namespaces simulate a node, its sandbox, the host, and an internet with one name and one server. */
const world = `
set -euo pipefail
root=$0 repository=$1 node=$2
pids=; trap 'kill $pids $(cat "$root/uplink.pid" 2>/dev/null) 2>/dev/null || true' EXIT
place() { # place NAME: creates a network and mount namespace, and stores the PID of its process in $NAME
  unshare -n -m --propagation private sleep 600 & local pid=$!; pids="$pids $pid"
  until [ "$(readlink /proc/$pid/ns/net)" != "$(readlink /proc/self/ns/net)" ] && [ "$(cat /proc/$pid/comm)" = sleep ]; do sleep 0.02; done
  nsenter -t $pid -n ip link set lo up; printf -v "$1" %s $pid
}
at() { local pid=$1; shift; nsenter -t "$pid" -n -m "$@"; }
place internet; place host; place sandbox; place worker
at $internet ip link add up0 type veth peer name eth0 netns $host
at $internet ip addr add 203.0.113.1/24 dev up0; at $internet ip link set up0 up
at $host ip addr add 203.0.113.2/24 dev eth0; at $host ip link set eth0 up; at $host ip route add default via 203.0.113.1
# As in WSL 2, the host's file is a link into a private mount below /mnt.
echo 'nameserver 203.0.113.1' > "$root/resolv.conf"
at $host sh -ec 'mount -t tmpfs wsl /mnt; mkdir /mnt/upper /mnt/work; : > /mnt/resolv.conf; mount --bind "$0" /mnt/resolv.conf
  ln -s /mnt/resolv.conf /mnt/upper; mount -t overlay -o lowerdir=/etc,upperdir=/mnt/upper,workdir=/mnt/work etc /etc' "$root/resolv.conf"
at $sandbox ip link add lab0 type veth peer name eth0 netns $worker
at $sandbox ip addr add 192.168.1.1/24 dev lab0; at $sandbox ip link set lab0 up; at $sandbox sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
at $worker ip addr add 192.168.1.101/24 dev eth0; at $worker ip link set eth0 up; at $worker ip route add default via 192.168.1.1
nsenter -t $internet -n "$node" -e '
  require("node:http").createServer((request, response) => response.end("hello " + request.socket.remoteAddress)).listen(80, "203.0.113.1");
  const socket = require("node:dgram").createSocket("udp6");
  socket.on("message", (request, from) => {
    const question = request.subarray(12, request.indexOf(0, 12) + 5);
    const head = Buffer.from([request[0], request[1], 0x81, 0x80, 0, 1, 0, 1, 0, 0, 0, 0]);
    const record = Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 203, 0, 113, 1]);
    socket.send(Buffer.concat([head, question, record]), from.port, from.address);
  }).bind(53, () => console.log("serving"));' > "$root/served" & pids="$pids $!"
until [ -s "$root/served" ]; do sleep 0.02; done
at $host env -C "$repository" "$node" test/support/sandbox.ts outbound-access "$root" $sandbox
request() { at $worker "$node" -e '
  const resolver = new (require("node:dns").promises.Resolver)({ timeout: 1000, tries: 5 });
  resolver.setServers(["169.254.53.3"]);
  resolver.resolve4("example.org").then(async ([address]) => console.log(address, await (await fetch("http://" + address)).text()));'; }
request
# slirp4netns cannot use this server, so the uplink process must answer.
at $internet ip addr add 2001:db8::1/64 dev up0 nodad; at $host ip addr add 2001:db8::2/64 dev eth0 nodad
echo 'nameserver 2001:db8::1' > "$root/resolv.conf"
nsenter -t $host -n -m env -C "$repository" "$node" test/support/sandbox.ts resolver "$root" $sandbox > "$root/relaying" & pids="$pids $!"
until [ -s "$root/relaying" ]; do kill -0 $!; sleep 0.02; done
request
echo "rules on the host: $(at $host iptables-save 2>/dev/null | grep -c -- -A || true)"
`;

const usable = spawnSync('sh', ['-c', 'command -v slirp4netns && unshare -n true']).status === 0;

testWith(hostFeature('slirp4netns as root', usable))(
  'nodes reach what the host reaches, through its resolvers, and the host gets no firewall rule',
  () => {
    const root = temporaryDirectory('uplink-');
    const { stdout, stderr } = spawnSync(
      'bash',
      ['-c', world, root, path.resolve(__dirname, '../../..'), process.execPath],
      {
        timeout: 110_000,
      },
    );
    expect([String(stdout), String(stderr)]).toEqual([
      `${'203.0.113.1 hello 203.0.113.2\n'.repeat(2)}rules on the host: 0\n`,
      '',
    ]);
  },
);
