import { defaultClass, storageClassMarkers } from './default-class.ts';

const marked = (name: string, value: string, creationTimestamp = '2026-01-01T00:00:00Z'): object => ({
  metadata: { name, creationTimestamp, annotations: { 'storageclass.kubernetes.io/is-default-class': value } },
});

test('among several default classes the newest wins, then the first by name', () => {
  const later = '2026-01-02T00:00:00Z';
  const all = [marked('a', 'true'), marked('c', 'true', later), marked('b', 'true', later)];
  expect(defaultClass(all, storageClassMarkers)).toBe('b');
  expect(defaultClass([marked('a', 'false')], storageClassMarkers)).toBeUndefined();
});
