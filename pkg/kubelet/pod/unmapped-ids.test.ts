import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { webPod } from '../testing/web-pod.ts';
import { containerSecurity, type ImageUser } from './security.ts';
import { countMappedIds, type IdRules } from './unmapped-ids.ts';

interface Request {
  readonly pod?: Pod['spec']['securityContext'];
  readonly container?: Container['securityContext'];
  readonly imageUser?: Partial<ImageUser>;
  readonly image?: string;
  readonly namespace?: string;
}

function starting(request: Request, rules: IdRules): () => unknown {
  const container = { name: 'app', image: request.image ?? 'app:1', securityContext: request.container };
  const pod = webPod(
    { securityContext: request.pod, containers: [container] },
    { namespace: request.namespace ?? 'shop' },
  );
  const imageUser = { uid: undefined, username: '', ...request.imageUser };
  return () => containerSecurity(pod, container, imageUser, { seccompRoot: '', seccompDefault: false, ...rules });
}

test.each<[Request, string]>([
  [{ pod: { runAsUser: 1000, runAsNonRoot: true } }, 'user 1000'],
  [{ container: { runAsUser: 1000, runAsGroup: 3000 } }, 'user 1000, group 3000'],
  [{ pod: { runAsGroup: 3000 } }, 'group 3000'],
  [{ pod: { fsGroup: 2000 } }, 'group 2000'],
  [{ pod: { supplementalGroups: [0, 5] } }, 'group 5'],
  [{ imageUser: { uid: 65_532 }, pod: { runAsNonRoot: true } }, 'user 65532'],
  [{ imageUser: { username: 'nobody' } }, 'user "nobody"'],
  [{ pod: { runAsUser: 1 }, namespace: 'kube-system' }, 'user 1'],
  [{ pod: { runAsUser: 1 }, image: 'coxswain:current' }, 'user 1'],
])('%j does not start on a node with a single ID, unless root may stand in', (request, missing) => {
  expect(starting(request, { mappedIds: 1 })).toThrow(new RegExp(`^cannot run as ${missing}: .*usermod --add-subuids`));
  expect(starting(request, { mappedIds: 1, substitutesRoot: true })).not.toThrow();
  expect(starting(request, { mappedIds: 65_537 })).not.toThrow();
});

test.each<Request>([
  {},
  { imageUser: { username: 'root' } },
  { imageUser: { uid: 1000 }, pod: { runAsUser: 0, fsGroup: 0 } },
  { pod: { runAsUser: 1000 }, container: { runAsUser: 0 } },
  { pod: { runAsUser: 1000 }, namespace: 'kube-system', image: 'docker.io/library/coxswain:v1.36.0-2.5.0' },
  { pod: { runAsUser: 65_534 }, namespace: 'kube-system', image: 'registry.test/coxswain-ingress:current' },
])('%j starts on a node with a single ID', (request) => {
  expect(starting(request, { mappedIds: 1 })).not.toThrow();
});

test('root never stands in for an ID beyond the subordinate range', () => {
  const start = starting({ imageUser: { uid: 65_537 } }, { mappedIds: 65_537, substitutesRoot: true });
  expect(start).toThrow('cannot run as user 65537: the node has only the IDs 0 to 65536');
});

test('mapped IDs are counted up to the first gap', () => {
  expect(countMappedIds('         0       1000          1\n')).toBe(1);
  expect(countMappedIds('1 100000 65536\n0 1000 1\n70000 300000 5\n')).toBe(65_537);
});
