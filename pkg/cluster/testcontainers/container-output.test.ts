import { fileOfArchive } from '../drivers/docker/container-files.ts';
import { startFailure, warningsIn } from './container-output.ts';

function archive(text: string): Buffer {
  const block = Buffer.alloc(1024);
  block.write('admin.conf');
  block.write(`${Buffer.byteLength(text).toString(8).padStart(11, '0')} `, 124);
  block.write(text, 512);
  return block;
}

test('the file of an archive is decoded as UTF-8', () => {
  expect(fileOfArchive(archive('a: ü\n'))).toBe('a: ü\n');
  expect(() => fileOfArchive(archive('x'.repeat(100)).subarray(0, 520))).toThrow('truncated archive');
});

test("a failed start reports the container's cause and fix, or its last lines", () => {
  expect(startFailure('x\nfailed: no mounts\nfix: add capabilities\n', 0).message).toBe(
    'the cluster did not start: no mounts; add capabilities',
  );
  expect(startFailure('one\ntwo\n', 0).message).toBe('the cluster did not start: one\ntwo');
  expect(startFailure('', new Error('timed out')).message).toContain('timed out');
});

test("the container's warnings are found among its log lines", () => {
  expect(warningsIn('{"msg":"warning: no"}\nwarning: load br_netfilter\r\n')).toEqual(['load br_netfilter']);
});
