import { mkdir, rename } from 'node:fs/promises';
import { errorText } from './error-text.ts';

test('describes failed system calls as upstream does, also as the cause of another error', async () => {
  const exists = await mkdir('/').catch((err: unknown) => err);
  const missing = await rename('/no/a', '/no/b').catch((err: unknown) => err);
  expect(errorText(exists)).toBe('mkdir /: file exists');
  expect(errorText(new Error('failed', { cause: missing }))).toBe(
    'failed: rename /no/a /no/b: no such file or directory',
  );
});

test("leaves a container's output alone that looks like such an error", () => {
  const output = "ENOENT: no such file or directory, open '/app/config'";
  expect(errorText(new Error(output))).toBe(output);
});
