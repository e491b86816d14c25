/** The cluster and its host are in a network namespace of their own, so the real host gets no link or route. */
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { packageDirectory } from '../../../pkg/cluster/host/package-directory.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { isRoot } from '../../../pkg/cluster/host/user-namespace.ts';

const script = String.raw`
coxswain() { node "$START" "$@"; }
reach() { curl -sk --noproxy '*' --max-time 20 https://192.168.213.10:6443/readyz; echo; }
links() { echo "links: $( (ip -o link show; ip rule; ip -6 rule) | grep -c ' cox')"; }
trap 'coxswain delete --all --force > /dev/null' EXIT
ip link set lo up
coxswain create --quick --node-network 192.168.213.0/24 > /dev/null

ip route add 192.168.0.0/16 dev lo
coxswain tunnel 2>&1 | grep -o 'already uses.*'
ip route del 192.168.0.0/16

coxswain tunnel > /dev/null; reach

# The node has the address, as it would with MetalLB.
coxswain shell -- ip address add 172.18.255.200/32 dev eth0
coxswain kubectl run web --image=nginx > /dev/null
coxswain kubectl expose pod web --port=80 --type=LoadBalancer --overrides='{"spec":{"loadBalancerClass":"a.test/b"}}' > /dev/null
coxswain kubectl patch service web --subresource=status -p '{"status":{"loadBalancer":{"ingress":[{"ip":"172.18.255.200"}]}}}' > /dev/null
page() { curl -s --noproxy '*' --max-time 5 --retry 60 --retry-delay 1 --retry-all-errors "$1" | grep -o -m 1 Welcome; }
page http://172.18.255.200; page "$(coxswain url web)"
coxswain kubectl delete service web > /dev/null
while ip route | grep -q 172.18.255.200; do sleep 1; done

coxswain stop --force > /dev/null; links
coxswain start > /dev/null; reach
coxswain delete --force > /dev/null; links
echo "sockets: $(grep -c -e -tunnel /proc/net/unix)"
`;

(isRoot() ? test : test.skip)(
  'a tunnel refuses a used network, survives a restart, and ends with its cluster',
  async () => {
    const home = temporaryDirectory('tunnel-');
    const env = {
      START: path.join(packageDirectory(), 'dist/coxswain/start.cjs'),
      XDG_STATE_HOME: home,
      KUBECONFIG: path.join(home, 'kubeconfig'),
      COXSWAIN_OFFLINE: '1',
    };
    const { stdout, stderr } = await runCommand('unshare', ['--net', 'bash', '-c', script], { env });
    expect(stderr).not.toContain('failed');
    expect(stdout).toBe('already uses 192.168.0.0/16\nok\nWelcome\nWelcome\nlinks: 0\nok\nlinks: 0\nsockets: 0\n');
  },
  600_000,
);
