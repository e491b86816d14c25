import { defaultFeatures } from '../../../pkg/api/testing/default-features.ts';
import { runServices } from '../../../pkg/base/lifecycle.ts';
import { keyOf } from '../../../pkg/client/resource.ts';
import { namespaces, nodes, pods } from '../../../pkg/client/resources.ts';
import type { Component } from '../../../pkg/client/testing/idempotence/memory-cluster.ts';
import { testComponentIdempotence } from '../../../pkg/client/testing/idempotence/component-idempotence.ts';
import { create, inOrder, mark, type Step } from '../../../pkg/client/testing/idempotence/steps.ts';
import { buildScheduler } from '../../../pkg/scheduler/scheduler-parts.ts';

const scheduler: Component = (client, deps, signal) => {
  const parts = buildScheduler(client, 'host', deps, { features: defaultFeatures });
  return runServices([...parts.informers, parts.scheduler], signal);
};

const node = (name: string): Step =>
  create(nodes, name, {
    metadata: { labels: { 'kubernetes.io/hostname': name } },
    spec: {},
    status: { allocatable: { cpu: '2', memory: '4Gi', pods: '10' } },
  });
const pod = (name: string, cpu: string, priority = 0, nodeName?: string): Step =>
  create(pods, name, {
    spec: {
      schedulerName: 'default-scheduler',
      priority,
      containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } } }],
      ...(nodeName !== undefined && { nodeName }),
    },
    status: { phase: nodeName === undefined ? 'Pending' : 'Running' },
  });
/** Simulates kubelets, which run bound pods and terminate deleted ones. */
const kubelets: Step = ({ server }) => {
  for (const { metadata, spec, status } of server.all(pods)) {
    const key = keyOf({ metadata });
    if (metadata.deletionTimestamp !== undefined) server.remove(pods, key);
    else if ((spec.nodeName ?? '') !== '' && status.phase === 'Pending')
      server.change(pods, key, (old) => ({ ...old, status: { ...old.status, phase: 'Running' as const } }));
  }
};

testComponentIdempotence('binding', scheduler, {
  start: inOrder(create(namespaces, 'default'), node('one'), pod('a', '1'), pod('b', '1')),
  then: {
    'a third pod comes, which does not fit': pod('c', '1'),
    'a third pod comes, and then a node': inOrder(pod('c', '1'), node('two')),
  },
  others: kubelets,
  recreated: [pods],
  keeps: { marks: mark(nodes, pods) },
});

testComponentIdempotence('preemption', scheduler, {
  start: inOrder(
    create(namespaces, 'default'),
    node('one'),
    pod('cheap', '1500m', 0, 'one'),
    pod('important', '1', 1000),
  ),
  then: { 'another one comes': pod('more-important', '1500m', 2000) },
  others: kubelets,
  keeps: { marks: mark(nodes, pods) },
});
