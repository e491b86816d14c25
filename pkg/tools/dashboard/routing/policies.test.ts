import type { Pod } from '../../../generated/types/core-v1.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { policyVerdict } from './policies.ts';

const pod = (namespace: string, app: string, podIP: string): Pod =>
  ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace, name: app, labels: { app } },
    spec: { containers: [{ name: app, ports: [{ name: 'http', containerPort: 8080 }] }] },
    status: { podIP },
  }) as Pod;

const server = pod('shop', 'web', '198.19.0.1');
const clients = {
  local: pod('shop', 'cart', '198.19.0.2'),
  remote: pod('ops', 'cart', '198.19.1.2'),
  outside: undefined,
};

function verdict(spec: object, client: keyof typeof clients) {
  const objects = {
    'networkpolicies.networking.k8s.io/shop/p': {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { namespace: 'shop', name: 'p' },
      spec: { podSelector: {}, ...spec },
    },
    'namespaces//ops': { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'ops', labels: { team: 'ops' } } },
  };
  const endpoint = { address: '198.19.0.1', port: 8080 };
  const result = policyVerdict(new ClusterState(Object.entries(objects)), {
    client: clients[client],
    server,
    endpoint,
    protocol: 'TCP',
  });
  return result === undefined ? 'no policy' : (result.blockedAt ?? 'allowed');
}

const from = (peer: object) => ({ ingress: [{ from: [peer] }] });
const egress = (...rules: readonly object[]) => ({ policyTypes: ['Egress'], egress: rules });
const dns = { ports: [{ port: 53, protocol: 'UDP' }] };

test.each([
  ['default deny', {}, 'local', 'pod'],
  ['a policy for other pods', { podSelector: { matchLabels: { app: 'db' } } }, 'local', 'no policy'],
  ['a pod selector', from({ podSelector: { matchLabels: { app: 'cart' } } }), 'local', 'allowed'],
  ['a pod selector', from({ podSelector: { matchLabels: { app: 'cart' } } }), 'remote', 'pod'],
  ['a namespace selector', from({ namespaceSelector: { matchLabels: { team: 'ops' } } }), 'remote', 'allowed'],
  ['another namespace selector', from({ namespaceSelector: { matchLabels: { team: 'qa' } } }), 'remote', 'pod'],
  ['all namespaces', from({ namespaceSelector: {} }), 'outside', 'pod'],
  [
    'an ipBlock with an exception',
    from({ ipBlock: { cidr: '198.19.0.0/16', except: ['198.19.1.0/24'] } }),
    'remote',
    'pod',
  ],
  ['a named port', { ingress: [{ ports: [{ port: 'http' }] }] }, 'outside', 'allowed'],
  ['a port range', { ingress: [{ ports: [{ port: 8000, endPort: 8080 }] }] }, 'remote', 'allowed'],
  ['another protocol', { ingress: [{ ports: [{ port: 8080, protocol: 'UDP' }] }] }, 'local', 'pod'],
  ['egress without DNS', egress({ to: [{ podSelector: {} }] }), 'local', 'dns'],
  ['egress to DNS only', egress(dns), 'local', 'pod'],
  ['egress to DNS and the namespace', egress(dns, { to: [{ podSelector: {} }] }), 'local', 'allowed'],
] as const)('%s %j, with a %s client: %s', (_, spec, client, expected) => expect(verdict(spec, client)).toBe(expected));
