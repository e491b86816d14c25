import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';

const read = (name: string): string => readFileSync(path.join(__dirname, name), 'utf8');

test('without br_netfilter, Service connections between the pods of a node are masqueraded', () => {
  const functions = read('network.sh').replaceAll('/proc/sys/net/bridge', '/nonexistent');
  const rules = execFileSync('bash', ['-ec', `${functions}\nfilter_bridge echo`], { encoding: 'utf8' });
  expect(rules).toMatch(/--ctstate DNAT -j MARK[^]+-j MASQUERADE/);
});

const callers = ['init-node.sh', '../../pkg/cluster/quick/container/container-network.ts'];

test.each(callers)('%s filters the bridge for both IP families', (name) => {
  expect(read(name).match(/route_pods|filter_bridge \w+/g)).toEqual(['route_pods', 'filter_bridge ip6tables']);
});
