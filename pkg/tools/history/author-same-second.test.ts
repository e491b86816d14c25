import type { ApiObject } from '../../client/resource.ts';
import { authorOf } from './author.ts';

const pod = (status: object, more: object = {}, spec: object = { nodeName: 'worker-1' }): ApiObject =>
  ({
    kind: 'Pod',
    metadata: {
      name: 'x',
      managedFields: [
        { manager: 'kube-controller-manager', time: '2026-12-24T12:00:00Z' },
        { manager: 'kubelet', time: '2026-12-24T12:00:00Z', subresource: 'status' },
      ],
      ...more,
    },
    spec,
    status,
  }) as unknown as ApiObject;

test('a second write within one second leaves managedFields unchanged and has the same author', () => {
  expect(authorOf('pods/default/x', pod({ phase: 'Pending' }), pod({ phase: 'Running' }))).toEqual({
    role: 'node',
    name: 'worker-1',
  });
});

test('a deletion or binding is not attributed to the last field manager', () => {
  const stopping = pod({}, { deletionTimestamp: '2026-12-24T12:00:00Z' });
  expect(authorOf('pods/default/x', pod({}), stopping).role).toBe('server');
  expect(authorOf('pods/default/x', pod({}, {}, {}), pod({})).role).toBe('scheduler');
});
