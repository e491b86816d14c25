import { ingressControllerName, nginxControllerName, servesNginxClass } from '../../../api/ingress-classes.ts';
import type { Labels } from '../../../api/selectors/label-selector.ts';
import type { IngressClass, NetworkPolicyPeer } from '../../../generated/types/networking-v1.ts';
import { planPolicies } from './policy-plan.ts';
import type { PolicyPod } from './policy-pod.ts';

const nameLabel = 'kubernetes.io/metadata.name';
const nginxLabels = { 'app.kubernetes.io/name': 'ingress-nginx' };
const byName: NetworkPolicyPeer = { namespaceSelector: { matchLabels: { [nameLabel]: 'ingress-nginx' } } };

/** Its name is also its address. */
function pod(name: string, namespace: string, labels: Labels): PolicyPod {
  return { key: name, uid: name, namespace, labels, groupKey: name, nodeName: 'w1', addresses: [name], ports: [] };
}

const pods = [
  pod('web', 'shop', {}),
  pod('impostor', 'shop', { 'k8s-app': 'ingress' }),
  pod('dns', 'kube-system', { 'k8s-app': 'kube-dns' }),
  pod('proxy', 'kube-system', { 'k8s-app': 'ingress' }),
];

const ingressClass = (name: string, controller: string): IngressClass => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name },
  spec: { controller },
});
const builtIn = ingressClass('coxswain', ingressControllerName);

function admittedPods(peer: NetworkPolicyPeer, classes = [builtIn], storedLabels?: Labels): readonly string[] {
  const namespaces = new Map<string, Labels>(['shop', 'kube-system'].map((name) => [name, { [nameLabel]: name }]));
  if (storedLabels !== undefined) namespaces.set('ingress-nginx', storedLabels);
  const plan = planPolicies({
    policies: [
      {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'NetworkPolicy',
        metadata: { name: 'web', namespace: 'shop' },
        spec: { podSelector: {}, ingress: [{ from: [peer] }] },
      },
    ],
    pods,
    namespaces,
    nodeName: 'w1',
    servesNginxClass: servesNginxClass(classes),
  });
  return [...plan.podSets.values()].flat();
}

test.each<NetworkPolicyPeer>([
  byName,
  { namespaceSelector: { matchLabels: { name: 'ingress-nginx' } } },
  { namespaceSelector: { matchLabels: nginxLabels } },
  { namespaceSelector: { matchExpressions: [{ key: nameLabel, operator: 'In', values: ['a', 'ingress-nginx'] }] } },
  { namespaceSelector: {}, podSelector: { matchLabels: nginxLabels } },
  { ...byName, podSelector: { matchLabels: { 'app.kubernetes.io/component': 'controller' } } },
])('%j admits the built-in controller, and no other pod', (peer) => {
  expect(admittedPods(peer)).toEqual(['proxy']);
});

test.each<NetworkPolicyPeer>([
  { podSelector: { matchLabels: nginxLabels } },
  { ...byName, podSelector: { matchLabels: { app: 'other' } } },
  { namespaceSelector: { matchLabels: { [nameLabel]: 'monitoring' } } },
  { namespaceSelector: {}, podSelector: { matchLabels: { 'app.kubernetes.io/component': 'controller' } } },
  { namespaceSelector: { matchExpressions: [{ key: nameLabel, operator: 'NotIn', values: ['kube-system'] }] } },
])('%j does not admit it', (peer) => {
  expect(admittedPods(peer)).not.toContain('proxy');
});

test('the labels of an existing namespace count', () => {
  const peer = { namespaceSelector: { matchLabels: { role: 'edge' } } };
  expect(admittedPods(peer)).toEqual([]);
  expect(admittedPods(peer, [builtIn], { role: 'edge' })).toEqual(['proxy']);
});

test('the controller is not admitted unless it serves the class nginx', () => {
  expect(admittedPods(byName, [builtIn, ingressClass('nginx', nginxControllerName)])).toEqual([]);
  expect(admittedPods(byName, [])).toEqual([]);
});
