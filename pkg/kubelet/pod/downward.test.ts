import { webPod } from '../testing/web-pod.ts';
import { podFieldValue, resourceValue } from './downward.ts';

const pod = webPod({}, { labels: { b: '2', a: '1' }, annotations: { 'Example.test/Note': 'text' } });
const facts = { nodeName: 'w1', hostIps: ['192.0.2.1'], podIps: ['192.0.2.2'], allocatable: { memory: '1Gi' } };

test.each([
  ['metadata.labels', 'a="1"\nb="2"'],
  ["metadata.annotations['Example.test/Note']", 'text'],
  ['status.podIP', '192.0.2.2'],
])('provides %s', (fieldPath, value) => {
  expect(podFieldValue(pod, { fieldPath }, facts)).toBe(value);
});

test.each([
  ["metadata.name['a']", 'does not support subscript'],
  ["metadata.labels['Example.test/a']", 'invalid key subscript'],
])('rejects %s', (fieldPath, message) => {
  expect(() => podFieldValue(pod, { fieldPath }, facts)).toThrow(message);
});

test.each([
  ['0', '1073741824'],
  ['', '1073741824'],
  ['1G', '2'],
])('divides a limit by "%s", and rounds up', (divisor, value) => {
  expect(resourceValue(pod, { resource: 'limits.memory', divisor }, { name: 'app' }, facts)).toBe(value);
});

test('rejects a resource that it cannot count', () => {
  expect(() => resourceValue(pod, { resource: 'limits.gpu' }, { name: 'app' }, facts)).toThrow(
    'unsupported container resource',
  );
});
