import { endpoints, ipAddresses, nodes, pods, serviceCidrs, services } from '../../../client/resources.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { collectGarbage, runPods } from './others.ts';
import { change, create, inOrder, mark, remove } from '../../../client/testing/idempotence/steps.ts';

const labels = { app: 'web' };
const spec = { clusterIP: '10.96.0.9', ipFamilies: ['IPv4'], ports: [{ port: 80, protocol: 'TCP' }] };
const webPod = { metadata: { labels }, spec: { containers: [] }, status: { phase: 'Pending' } };
const withPods = inOrder(
  create(nodes, 'node-1'),
  create(services, 'web', { spec: { ...spec, selector: labels } }),
  create(pods, 'web-1', webPod),
);
const byHand = (ip: string): object => ({ subsets: [{ addresses: [{ ip }], ports: [{ port: 80, protocol: 'TCP' }] }] });

export const networkTrials: Readonly<Record<string, ControllerTrial>> = {
  'endpoints-controller': {
    start: withPods,
    then: {
      'a pod is added': create(pods, 'web-2', webPod),
      'the Service is deleted': remove(services, 'web'),
      'the Service is recreated': inOrder(
        remove(services, 'web'),
        create(services, 'web', { spec: { ...spec, selector: labels } }),
      ),
    },
    others: inOrder(runPods, collectGarbage),
    recreated: [services],
    keeps: { marks: mark(pods) },
  },
  'endpointslice-controller': {
    start: withPods,
    then: { 'a pod is added': create(pods, 'web-2', webPod), 'the last pod is deleted': remove(pods, 'web-1') },
    others: inOrder(runPods, collectGarbage),
    recreated: [services],
    keeps: { marks: mark(pods) },
  },
  'endpointslice-mirroring-controller': {
    start: inOrder(create(services, 'web', { spec }), create(endpoints, 'web', byHand('192.0.2.1'))),
    then: {
      'another address': change(endpoints, 'web', byHand('192.0.2.2') as never),
      'no mirror is wanted': change(endpoints, 'web', {
        metadata: { labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } },
      }),
    },
    others: collectGarbage,
    recreated: [endpoints],
    keeps: { marks: mark(services) },
  },
  'node-ipam-controller': {
    start: inOrder(create(nodes, 'node-1'), create(nodes, 'node-2')),
    then: { 'a node is added': create(nodes, 'node-3') },
    recreated: [nodes],
    keeps: { marks: mark(nodes) },
  },
  'service-cidr-controller': {
    start: create(serviceCidrs, 'more', { spec: { cidrs: ['10.97.0.0/24'] } }),
    then: {
      'is deleted': remove(serviceCidrs, 'more'),
      'is deleted while it is used': inOrder(
        create(ipAddresses, '10.97.0.5', {
          metadata: { labels: { 'ipaddress.kubernetes.io/managed-by': 'ipallocator.k8s.io' } },
        }),
        remove(serviceCidrs, 'more'),
      ),
    },
    keeps: { marks: mark(serviceCidrs) },
  },
};
