import {
  copiesOf,
  copyAnnotation,
  copyText,
  type DirectoryCopy,
  parseSnapshotHandle,
  snapshotHandle,
} from './directory-copies.ts';

test.each<DirectoryCopy>([
  { source: 'pvc-1', state: { kind: 'requested' } },
  { source: 'pvc-1', state: { kind: 'done', atMs: 1_700_000_000_000 } },
  { source: 'snapshot-1', state: { kind: 'failed', message: 'cp: no space left\non device' } },
])('the annotation of a Node carries $state.kind', (copy) => {
  expect(copiesOf({ other: 'x', [copyAnnotation('pvc-2')]: copyText(copy) })).toEqual(new Map([['pvc-2', copy]]));
});

test('a handle names the node and the directory, and cannot point outside the volume root', () => {
  const place = { hostname: 'w1', directory: 'snapshot-1' };
  expect(parseSnapshotHandle(snapshotHandle(place))).toEqual(place);
  for (const handle of ['', 'w1', 'snapshot-1', 'w1/..', 'w1/pvc-1', 'w1/snapshot-1/..', '/snapshot-1'])
    expect(parseSnapshotHandle(handle)).toBeUndefined();
});
