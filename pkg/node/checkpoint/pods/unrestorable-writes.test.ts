import { requireNoRemoteWriter } from './unrestorable-writes.ts';

const url = 'nfs://files/data';
const takenAtMs = 1_000;

test('a rollback fails if a pod has mounted remote storage for writing since the checkpoint', () => {
  const written = [{ path: url, mountedAtMs: takenAtMs + 1 }];
  expect(() => requireNoRemoteWriter(written, takenAtMs, [])).toThrow(`a pod could write to ${url}`);
});

test.each([
  ['a mount before the checkpoint', url, takenAtMs - 1, []],
  ['storage that the checkpoint has exempted', url, takenAtMs + 1, [url]],
  ['a path of the node', '/mnt', takenAtMs + 1, []],
])('a rollback accepts %s', (_, path, mountedAtMs, exemptStorage) => {
  expect(() => requireNoRemoteWriter([{ path, mountedAtMs }], takenAtMs, exemptStorage)).not.toThrow();
});
