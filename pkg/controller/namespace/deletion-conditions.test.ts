import { deletionConditions } from './deletion-conditions.ts';

test("a namespace blocked by an aggregated API server names it, with upstream's message", () => {
  const undiscovered = ['metrics.k8s.io/v1beta1', 'custom.example.com/v1'];
  const progress = { undiscovered, failures: [], remaining: new Map(), finalizers: new Map() };
  expect(deletionConditions([], progress, 0)[0]).toMatchObject({
    type: 'NamespaceDeletionDiscoveryFailure',
    status: 'True',
    message:
      'Discovery failed for some groups, 2 failing: unable to retrieve the complete list of server APIs: custom.example.com/v1: stale GroupVersion discovery: custom.example.com/v1, metrics.k8s.io/v1beta1: stale GroupVersion discovery: metrics.k8s.io/v1beta1',
  });
});
